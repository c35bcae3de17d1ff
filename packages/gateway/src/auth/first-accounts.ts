import { create } from "@bufbuild/protobuf";
import {
  AsyncQueue,
  backOffMs,
  dayMs,
  gatewayActor,
  HoldfastError,
  hourMs,
  isFailedPrecondition,
  isHoldfastError,
  systemClient,
  unclaimedAccountEmail,
} from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import {
  CreateUserSchema,
  IssuePasswordLinkSchema,
  IssueSetupTokenSchema,
  ListUsersRequestSchema,
  type CreateUser,
} from "@holdfast/proto/master/v1/users";
import { linkAbort, type Random, type Timers } from "@holdfast/runtime";
import type { ChangeFeed } from "../fs/feed/change-feed.ts";
import type { CommandCase, Masters } from "../fs/ports.ts";
import { newRequestId } from "../fs/request-id.ts";
import { findUser } from "./account-lookup.ts";
import type { FirstS3Key } from "./first-s3-key.ts";
import type { PasswordHasher } from "./secrets/password-hasher.ts";
import { newToken, tokenSha256 } from "./secrets/token.ts";
import type { ImportedAccount } from "./user-store.ts";

/** The port through which the person who started the cluster receives the one-time setup link. */
export interface SetupLink {
  /**
   * Shows a setup link with this secret token, replacing the previous link. The function is undefined if this gateway
   * has no way to show links.
   */
  readonly publish?: (token: string) => Promise<void>;
  /** Removes the link once an account exists. */
  withdraw(): Promise<void>;
}

/** Accounts that are created before the gateway is ready. */
export interface FirstAccounts {
  /** The first administrator, from the settings. */
  readonly defaultUser: { readonly email: string; readonly password: string } | undefined;
  /** The accounts that were read from the accounts file. */
  readonly imported: readonly ImportedAccount[];
  readonly recovery?: AccountRecovery;
  readonly s3Key?: FirstS3Key | undefined;
}

/** Restores access for an administrator who has lost their password and second factors but controls the machine. */
export interface AccountRecovery {
  readonly email: string;
  /**
   * Gives the token of the recovery link to the person who started the gateway. This method is not called if the
   * account does not exist or is disabled.
   */
  publish(token: string): Promise<void>;
}

export interface FirstAccountsDeps {
  readonly gatewayName: string;
  readonly masters: Masters;
  readonly hasher: PasswordHasher;
  readonly setupLink: SetupLink;
  readonly timers: Timers;
  readonly random: Random;
  readonly logger: Logger;
}

const setupTokenLifetimeMs = dayMs;
const recoveryLinkLifetimeMs = hourMs;
const retrying = { minMs: 100, maxMs: 2000 };
const attemptTimeoutMs = 10_000;

/** These errors go away once the masters have elected a leader. Any other error needs an administrator's attention. */
const temporaryKinds = ["unavailable", "notLeader", "deadline", "tooBusy", "cancelled"] as const;

/**
 * Creates the first accounts, retrying until there is a leader. Existing accounts are not changed. If the cluster still
 * has no account afterwards, this function issues a setup token and returns true. Errors: cancelled.
 */
export async function seedFirstAccounts(
  deps: FirstAccountsDeps,
  accounts: FirstAccounts,
  signal: AbortSignal,
): Promise<boolean> {
  for (const imported of accounts.imported) {
    await withRetries(deps, signal, (inner) =>
      createIfAbsent(deps, { ...imported, channels: [...imported.channels] }, inner),
    );
  }
  const { defaultUser, recovery } = accounts;
  if (defaultUser !== undefined) {
    await withRetries(deps, signal, async (inner) => {
      if ((await findUser(deps.masters, { email: defaultUser.email }, { signal: inner })) !== undefined) return;
      const passwordHash = await deps.hasher.hash(defaultUser.password, systemClient);
      await createIfAbsent(deps, { email: defaultUser.email, passwordHash, isAdmin: true }, inner);
    });
  }
  if (recovery !== undefined) await withRetries(deps, signal, (inner) => issueRecoveryLink(deps, recovery, inner));
  const isSetUpNeeded = await withRetries(deps, signal, (inner) => needsSetUp(deps.masters, inner));
  if (isSetUpNeeded) await issueSetupToken(deps, signal);
  else await deps.setupLink.withdraw();
  return isSetUpNeeded;
}

/** Renews the setup link until there is an account, and then removes it. Errors: cancelled. */
export async function followSetUp(
  deps: FirstAccountsDeps & { readonly feed: Pick<ChangeFeed, "whenReady" | "listen"> },
  signal: AbortSignal,
): Promise<void> {
  await deps.feed.whenReady(signal);
  const steps = new AsyncQueue<"check" | "renew">();
  steps.push("check");
  using cleanup = new DisposableStack();
  cleanup.defer(
    deps.feed.listen(({ isReset, changes }) => {
      if (isReset || changes.some(({ change }) => change.case === "account")) steps.push("check");
    }),
  );
  const renewals = deps.timers.every(setupTokenLifetimeMs / 2, () => steps.push("renew"));
  cleanup.defer(() => renewals.cancel());
  // On abort, an additional step wakes the loop, and `withRetries` then throws `cancelled`.
  signal.addEventListener("abort", () => steps.push("check"), { once: true });
  for await (const step of steps) {
    if (!(await withRetries(deps, signal, (inner) => needsSetUp(deps.masters, inner)))) break;
    if (step === "renew") await issueSetupToken(deps, signal);
  }
  await deps.setupLink.withdraw();
  deps.logger.info("gateway.setup_done");
}

async function issueSetupToken(deps: FirstAccountsDeps, signal: AbortSignal): Promise<void> {
  if (deps.setupLink.publish === undefined) return;
  const token = newToken(deps.random);
  const value = create(IssueSetupTokenSchema, {
    tokenSha256: tokenSha256(token),
    lifetimeMs: BigInt(setupTokenLifetimeMs),
  });
  const requestId = newRequestId(deps.random);
  try {
    await withRetries(deps, signal, (inner) => execute(deps, { case: "issueSetupToken", value }, inner, requestId));
  } catch (thrown) {
    // Somebody has created the first account in the meantime.
    if (isFailedPrecondition(thrown, "AlreadySetUp")) return;
    throw thrown;
  }
  await deps.setupLink.publish(token);
  deps.logger.info("gateway.setup_required", { validHours: setupTokenLifetimeMs / hourMs });
}

async function createIfAbsent(
  deps: FirstAccountsDeps,
  account: Pick<CreateUser, "email" | "passwordHash" | "isAdmin"> & Partial<Pick<CreateUser, "phone" | "channels">>,
  signal: AbortSignal,
): Promise<void> {
  const value = create(CreateUserSchema, { ...account, keepExisting: true });
  await execute(deps, { case: "createUser", value }, signal);
}

async function issueRecoveryLink(
  deps: FirstAccountsDeps,
  recovery: AccountRecovery,
  signal: AbortSignal,
): Promise<void> {
  const user = await findUser(deps.masters, { email: recovery.email }, { signal });
  if (user === undefined || user.isDisabled) return deps.logger.warn("gateway.no_account_to_recover");
  const token = newToken(deps.random);
  const value = create(IssuePasswordLinkSchema, {
    userId: user.userId,
    tokenSha256: tokenSha256(token),
    lifetimeMs: BigInt(recoveryLinkLifetimeMs),
    isRecovery: true,
  });
  await execute(deps, { case: "issuePasswordLink", value }, signal);
  await recovery.publish(token);
}

/** Whether there is no account yet, apart from the unclaimed owner of the first S3 key. Errors: unavailable. */
export async function needsSetUp(masters: Masters, signal: AbortSignal): Promise<boolean> {
  const { users } = await masters.queries.listUsers(create(ListUsersRequestSchema), { signal });
  return users.every(({ email, isAdmin }) => email === unclaimedAccountEmail && !isAdmin);
}

/** Runs `work`, and retries it after temporary errors until it succeeds or the signal aborts. */
export async function withRetries<T>(
  deps: FirstAccountsDeps,
  signal: AbortSignal,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  for (let failureCount = 0; ; failureCount++) {
    if (signal.aborted) throw new HoldfastError("cancelled", "The gateway is stopping.");
    const attempt = linkAbort(signal);
    const limit = deps.timers.after(attemptTimeoutMs, () => attempt.abort());
    try {
      return await work(attempt.signal);
    } catch (thrown) {
      if (!isHoldfastError(thrown, ...temporaryKinds)) throw thrown;
      deps.logger.debug("gateway.waiting_for_leader", { reason: thrown.message });
    } finally {
      limit.cancel();
      attempt.release();
    }
    await deps.timers.sleep(backOffMs(retrying, failureCount), signal);
  }
}

/** Executes a command on behalf of the gateway itself. */
function execute(deps: FirstAccountsDeps, command: CommandCase, signal: AbortSignal, id = newRequestId(deps.random)) {
  return deps.masters.execute(command, { requestId: id, signal, actor: gatewayActor(deps.gatewayName) });
}

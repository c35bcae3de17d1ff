import { create, type MessageInitShape } from "@bufbuild/protobuf";
import {
  accountClient,
  anonymousClient,
  emailKey,
  HoldfastError,
  must,
  normaliseEmail,
  phrase,
  taskActors,
  toHex,
  userActor,
} from "@holdfast/base";
import type { Language } from "@holdfast/i18n";
import { StartSessionSchema, type PasskeyProofSchema } from "@holdfast/proto/master/v1/sign_in";
import { CreateUserSchema, type User } from "@holdfast/proto/master/v1/users";
import type { RequestScope } from "../fs/ports.ts";
import { newRequestId } from "../fs/request-id.ts";
import { findUser } from "./account-lookup.ts";
import { requireEmail, requirePassword } from "./credentials.ts";
import { factorsOf } from "./factors.ts";
import { addressAttempts, attemptsOf, keysOf, type Attempt } from "./limits/attempts.ts";
import { accountToSignIn, findClaimant, passwordVersionOf, verifyPassword } from "./password-check.ts";
import { issueDeviceToken } from "./secrets/device-token.ts";
import { isTokenShaped, newToken, tokenSha256 } from "./secrets/token.ts";
import { callerOfNewSession, type SessionsDeps, type SignInOrigin, type StartedSession } from "./session-deps.ts";
import { sessionLifetime, type SessionChannel } from "./session-lifetime.ts";
import { beginTwoFactor, type TwoFactorChallenge } from "./two-factor.ts";

const clientCharactersMax = 200;

export interface SignInAttempt extends SignInOrigin {
  /** The e-mail address, or a user name in the directory. */
  readonly email: string;
  readonly password: string;
  readonly channel: SessionChannel;
  readonly keepSignedIn: boolean;
  /** The token from an earlier sign-in in the same browser; see `issueDeviceToken`. */
  readonly deviceToken?: string | undefined;
  /** The language of the request. See `languageOfRecipient`. */
  readonly language?: Language | undefined;
}

/** A request to create the first account, with the token from the setup link. */
export interface SetUpRequest extends SignInOrigin {
  readonly token: string;
  readonly email: string;
  readonly password: string;
  readonly name?: string;
}

/** Implements `Sessions.signIn`. */
export async function signIn(
  deps: SessionsDeps,
  attempt: SignInAttempt,
  scope: RequestScope,
): Promise<StartedSession | TwoFactorChallenge> {
  const email = normaliseEmail(attempt.email);
  let attempts = await attemptsOf(deps, { ...attempt, email }, scope);
  const isKnownBrowser = attempts.some(({ kind }) => kind === "device");
  // A directory account has several names, so its own counter is known only after the person has been looked up.
  const mayBeAlias = deps.directorySync !== undefined && !isKnownBrowser;
  const firstAttempts = mayBeAlias ? addressAttempts(attempt.ip) : attempts;
  const admit = async (): Promise<void> => {
    if (firstAttempts.length > 0) await deps.attempts.admit(firstAttempts, scope.signal);
  };
  const client = attempt.ip === undefined ? toHex(tokenSha256(emailKey(email))) : anonymousClient(attempt.ip);
  await (isKnownBrowser ? admit() : deps.pace.take(client, admit));
  const areAccountsSeeded = await deps.readiness.untilAccountsSeeded();
  const { user: known, entry } = await findClaimant(deps, email, scope);
  if (mayBeAlias) {
    const owner = { ...attempt, email: known?.email ?? entry?.subject ?? email, ip: undefined };
    const ownAttempts = await attemptsOf(deps, owner, scope);
    await deps.attempts.admit(ownAttempts, scope.signal);
    attempts = [...ownAttempts, ...firstAttempts];
  }
  // A browser that has signed in before gets its own hashing queue, because strangers may share its IP address.
  const hashingClient =
    isKnownBrowser && known !== undefined ? accountClient(known.userId) : anonymousClient(attempt.ip);
  const claim = { user: known, entry, password: attempt.password, client: hashingClient };
  const verified = await verifyPassword(deps, claim, scope);
  const user = verified && (await accountToSignIn(deps, verified, scope));
  if (user === undefined || user.isDisabled) {
    deps.failedSignIns.note("password", known, scope);
    throw signInRefusal(areAccountsSeeded);
  }
  if (factorsOf(user).length > 0) return beginTwoFactor(deps, { ...attempt, user, attempts }, scope);
  return startSession(deps, { ...attempt, user, attempts }, scope);
}

/**
 * Returns the error for a failed sign-in. An unknown e-mail address and a wrong password get the same error, so that
 * the response does not reveal which accounts exist.
 */
function signInRefusal(areAccountsSeeded: boolean): HoldfastError {
  return areAccountsSeeded
    ? new HoldfastError("unauthenticated", phrase("The e-mail address or password is incorrect. Try again."))
    : new HoldfastError(
        "unavailable",
        phrase(
          "The server is still creating its accounts. If your e-mail address and password are correct, try again in a minute.",
        ),
      );
}

/** Implements `Sessions.setUp`. */
export async function setUp(deps: SessionsDeps, request: SetUpRequest, scope: RequestScope): Promise<StartedSession> {
  requireEmail(request.email);
  requirePassword(request.password, request);
  const attempts = addressAttempts(request.ip);
  if (attempts.length > 0) await deps.attempts.admit(attempts, scope.signal);
  if (!isTokenShaped(request.token))
    throw new HoldfastError(
      "denied",
      phrase("This setup link is not valid. Use the most recent link that Holdfast printed at startup."),
    );
  const passwordHash = await deps.hasher.hash(request.password, anonymousClient(request.ip));
  const value = create(CreateUserSchema, {
    email: normaliseEmail(request.email),
    passwordHash,
    name: request.name,
    isAdmin: true,
    setupTokenSha256: tokenSha256(request.token),
  });
  const done = await deps.masters.execute({ case: "createUser", value }, { ...scope, actor: taskActors.setup });
  const userId = must(done.outcome, "a created account has an outcome").userId;
  const user = must(
    await findUser(deps.masters, { userId, atLeastIndex: done.index }, scope),
    "the account that was just created exists",
  );
  return startSession(deps, { ...request, user, channel: "browser", keepSignedIn: false, attempts }, scope);
}

/** Starts a session for a user who has been authenticated. */
export async function startSession(
  deps: SessionsDeps,
  start: SignInOrigin & {
    readonly user: User;
    readonly channel: SessionChannel;
    readonly keepSignedIn: boolean;
    /** The attempts that succeeded. */
    readonly attempts: readonly Attempt[];
    /** Set if a provider has signed the person in. */
    readonly providerSession?: { readonly issuer: string; readonly sessionId: string };
    /** How long ago the person authenticated at that provider. */
    readonly authenticatedAgeMs?: number;
    /** Set if the person signed in with a passkey. */
    readonly passkey?: MessageInitShape<typeof PasskeyProofSchema>;
  },
  scope: RequestScope,
): Promise<StartedSession> {
  const { user, channel, authenticatedAgeMs = 0 } = start;
  const token = newToken(deps.random);
  const hash = tokenSha256(token);
  const lifetime = sessionLifetime({ isAdmin: user.isAdmin, channel, keepSignedIn: start.keepSignedIn });
  const value = create(StartSessionSchema, {
    tokenSha256: hash,
    userId: user.userId,
    channel,
    lifetimeMs: BigInt(lifetime.absoluteMs),
    client: start.client.slice(0, clientCharactersMax),
    successfulAttempts: keysOf(start.attempts),
    address: start.ip ?? "",
    passwordHash: passwordVersionOf(user),
    providerSession: start.providerSession,
    ...(authenticatedAgeMs > 0 && { authenticatedAgeMs: BigInt(authenticatedAgeMs) }),
    passkey: start.passkey,
  });
  // Issue the device token before creating the session, so that no unused session is left behind if issuing the token
  // fails.
  const deviceToken = await issueDeviceToken(deps, user.email, scope.signal);
  // Use a new request id, because the scope's id may already have been used, for example to create the account.
  const requestId = newRequestId(deps.random);
  await deps.masters.execute(
    { case: "startSession", value },
    { signal: scope.signal, span: scope.span, requestId, actor: userActor(user.userId) },
  );
  const caller = callerOfNewSession(user, value, lifetime, deps.clock.wallMs());
  const confirmedAtMs = caller.confirmedAtMs - authenticatedAgeMs;
  return { caller: { ...caller, confirmedAtMs }, channel, token, deviceToken };
}

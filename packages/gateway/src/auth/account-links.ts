import { create } from "@bufbuild/protobuf";
import { accountClient, anonymousClient, HoldfastError, toHex, type ClientId } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import { IssuePasswordLinkSchema, SetPasswordByLinkSchema, type User } from "@holdfast/proto/master/v1/users";
import type { Clock, Random } from "@holdfast/runtime";
import type { Masters, RequestScope } from "../fs/ports.ts";
import type { Messages } from "../messages/messages.ts";
import { findUser } from "./account-lookup.ts";
import { linkAttempts, type Attempts } from "./attempts.ts";
import { requireEmail, requirePassword } from "./credentials.ts";
import { passwordLinkMessage } from "./link-messages.ts";
import type { PasswordHasher } from "./password-hasher.ts";
import { normalisedEmail } from "./policy.ts";
import { isTokenShaped, newToken, tokenSha256 } from "./token.ts";

/** Links with which somebody without a session sets the password of an account: invitations, and forgotten passwords. */
export interface AccountLinks {
  /**
   * Sends a link for a new password, if there is such an account. Returns before it is looked up, so that nobody learns
   * whether there is. Errors: invalidArgument, tooBusy, unavailable.
   */
  request(asker: { readonly email: string; readonly ip: string | undefined }, scope: RequestScope): Promise<void>;
  /** Returns the account of a link. Errors: denied (the link is wrong, was used or has expired), unavailable. */
  open(token: string, scope: RequestScope): Promise<Pick<User, "email" | "name" | "isInvited">>;
  /**
   * `name` replaces the account's name. Returns the account's address, for signing in. Errors: denied, invalidArgument,
   * tooBusy, unavailable.
   */
  setPassword(
    choice: { readonly token: string; readonly password: string; readonly name?: string | undefined },
    scope: RequestScope,
  ): Promise<Pick<User, "email">>;
}

export interface AccountLinksDeps {
  readonly masters: Masters;
  readonly hasher: PasswordHasher;
  readonly attempts: Attempts;
  readonly messages: Messages;
  /** Called after a link was used. */
  readonly onUsed: () => void;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /**
   * Address of the page, without a slash at the end. Never taken from a request, because whoever asks for somebody else's
   * link could lead it to their own server.
   */
  readonly pageUrl: string;
}

const passwordLinkLifetimeMs = 3_600_000;

/** Implements `AccountLinks` with the masters' services. */
export function createAccountLinks(deps: AccountLinksDeps): AccountLinks {
  const { masters, hasher, random, clock } = deps;
  const sendPasswordLink = async (email: string, client: ClientId): Promise<void> => {
    // The request has ended already. The masters' client has its own deadline.
    const scope = { signal: new AbortController().signal, requestId: toHex(random.bytes(16)) };
    const user = await findUser(masters, { email }, scope);
    if (user === undefined || user.isDisabled) return;
    const token = newToken(random);
    const value = create(IssuePasswordLinkSchema, {
      userId: user.userId,
      tokenSha256: tokenSha256(token),
      lifetimeMs: BigInt(passwordLinkLifetimeMs),
    });
    await masters.execute({ case: "issuePasswordLink", value }, { ...scope, actor: "sign-in" });
    const expiresAtMs = clock.wallMs() + passwordLinkLifetimeMs;
    deps.messages.send({ ...passwordLinkMessage(`${deps.pageUrl}/reset#${token}`), to: email, expiresAtMs }, client);
  };
  const userOf = async (token: string, scope: RequestScope): Promise<User> => {
    if (!isTokenShaped(token)) throw linkOver();
    const user = await findUser(masters, { linkTokenSha256: tokenSha256(token) }, scope);
    if (user === undefined) throw linkOver();
    return user;
  };
  return {
    async request({ email, ip }, scope) {
      requireEmail(email);
      const to = normalisedEmail(email);
      await deps.attempts.admit(linkAttempts(to, ip), scope.signal);
      sendPasswordLink(to, anonymousClient(ip)).catch((thrown: unknown) =>
        deps.logger.warn("gateway.password_link_not_sent", { reason: String(thrown) }),
      );
    },

    open: userOf,

    async setPassword({ token, password, name }, scope) {
      // Before the hash, which is expensive.
      const user = await userOf(token, scope);
      requirePassword(password, user);
      const value = create(SetPasswordByLinkSchema, {
        name,
        tokenSha256: tokenSha256(token),
        passwordHash: await hasher.hash(password, accountClient(user.userId)),
      });
      await masters.execute({ case: "setPasswordByLink", value }, { ...scope, actor: `user:${user.userId}` });
      deps.onUsed();
      return user;
    },
  };
}

function linkOver(): HoldfastError {
  return new HoldfastError(
    "denied",
    "This link is wrong, was used already or has expired. Nothing was changed; ask for a new one.",
  );
}

import { create } from "@bufbuild/protobuf";
import {
  accountClient,
  anonymousClient,
  HoldfastError,
  hourMs,
  normaliseEmail,
  phrase,
  taskActors,
  userActor,
  type ClientId,
} from "@holdfast/base";
import type { Language } from "@holdfast/i18n";
import type { Logger } from "@holdfast/observability";
import { IssuePasswordLinkSchema, SetPasswordByLinkSchema, type User } from "@holdfast/proto/master/v1/users";
import type { Clock, Random } from "@holdfast/runtime";
import type { Masters, RequestScope } from "../fs/ports.ts";
import { newRequestId } from "../fs/request-id.ts";
import type { Messages } from "../messages/messages.ts";
import { reportSecurityChange } from "../messages/security-emails.ts";
import { languageOfRecipient, passwordLinkMessage } from "../messages/wording.ts";
import { findUser } from "./account-lookup.ts";
import { requireEmail, requirePassword } from "./credentials.ts";
import { linkAttempts, type Attempts } from "./limits/attempts.ts";
import type { PasswordHasher } from "./secrets/password-hasher.ts";
import { isTokenShaped, newToken, tokenSha256 } from "./secrets/token.ts";
import type { SessionCache } from "./session-cache.ts";

/** Manages invitation links and password reset links, which let a user set a password without being signed in. */
export interface AccountLinks {
  /**
   * Sends a password reset link if the account exists. The method returns before looking up the account, so that the
   * response time does not reveal which accounts exist. Errors: invalidArgument, tooBusy, unavailable.
   */
  request(
    asker: { readonly email: string; readonly ip: string | undefined; readonly language?: Language },
    scope: RequestScope,
  ): Promise<void>;
  /** Returns the account that a link belongs to. Errors: denied (the link is invalid, used or expired), unavailable. */
  open(token: string, scope: RequestScope): Promise<Pick<User, "email" | "name" | "isInvited">>;
  /**
   * Sets the password, and the account's name if `name` is given. Returns the e-mail address to sign in with. Errors:
   * denied, invalidArgument, tooBusy, unavailable.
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
  readonly cache: SessionCache;
  /** Called after a password has been set with a link. */
  readonly onUsed: () => void;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /**
   * The URL of the web app, without a trailing slash. The URL is never taken from a request. Otherwise, an attacker
   * could request a link for another user and make that link point to the attacker's server.
   */
  readonly pageUrl: string;
}

const passwordLinkLifetimeMs = hourMs;

/** Implements `AccountLinks` with the masters' services. */
export function createAccountLinks(deps: AccountLinksDeps): AccountLinks {
  const { masters, hasher, random, clock } = deps;
  const sendPasswordLink = async (email: string, client: ClientId, language?: Language): Promise<void> => {
    // The HTTP request has already ended, so its signal cannot be used. The master client applies its own deadline.
    const scope = { signal: new AbortController().signal, requestId: newRequestId(random) };
    const user = await findUser(masters, { email }, scope);
    if (user === undefined || user.isDisabled || user.isGuest === true || user.directorySubject !== undefined) return;
    const token = newToken(random);
    const value = create(IssuePasswordLinkSchema, {
      userId: user.userId,
      tokenSha256: tokenSha256(token),
      lifetimeMs: BigInt(passwordLinkLifetimeMs),
    });
    await masters.execute({ case: "issuePasswordLink", value }, { ...scope, actor: taskActors.signIn });
    const expiresAtMs = clock.wallMs() + passwordLinkLifetimeMs;
    const message = passwordLinkMessage(`${deps.pageUrl}/reset#${token}`, languageOfRecipient(user, language));
    // The link goes to the stored address, because a mail server may deliver another spelling to someone else.
    deps.messages.send({ ...message, to: user.email, expiresAtMs }, client);
  };
  const userOf = async (token: string, scope: RequestScope): Promise<User> => {
    const user = isTokenShaped(token) && (await findUser(masters, { linkTokenSha256: tokenSha256(token) }, scope));
    if (user) return user;
    const message = phrase(
      "This link is invalid, has expired or has already been used. Nothing was changed. Ask for a new link.",
    );
    throw new HoldfastError("denied", message);
  };
  return {
    async request({ email, ip, language }, scope) {
      requireEmail(email);
      const to = normaliseEmail(email);
      await deps.attempts.admit(linkAttempts(to, ip), scope.signal);
      sendPasswordLink(to, anonymousClient(ip), language).catch((thrown: unknown) =>
        deps.logger.warn("gateway.password_link_not_sent", { reason: String(thrown) }),
      );
    },

    open: userOf,

    async setPassword({ token, password, name }, scope) {
      // Check the link before hashing the new password, because hashing is expensive.
      const user = await userOf(token, scope);
      requirePassword(password, user);
      const value = create(SetPasswordByLinkSchema, {
        name,
        tokenSha256: tokenSha256(token),
        passwordHash: await hasher.hash(password, accountClient(user.userId)),
      });
      await masters.execute({ case: "setPasswordByLink", value }, { ...scope, actor: userActor(user.userId) });
      // The change feed reports a moment later which sessions and app passwords no longer work.
      deps.cache.clear();
      deps.onUsed();
      reportSecurityChange(deps, user, "passwordReset");
      return user;
    },
  };
}

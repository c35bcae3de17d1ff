import {
  accountClient,
  dayMs,
  HoldfastError,
  isContactChannel,
  isPhoneNumber,
  must,
  normaliseEmail,
} from "@holdfast/base";
import type {
  CreatePasswordLinkRequest,
  CreateUserRequest,
  InviteUserRequest,
  SetCodeWaysRequest,
} from "@holdfast/proto/drive/v1/drive";
import { findUser } from "../../auth/account-lookup.ts";
import { requireEmail, requirePassword } from "../../auth/credentials.ts";
import { checkPermission } from "../../auth/policy.ts";
import { newToken, tokenSha256 } from "../../auth/secrets/token.ts";
import { reportSecurityChange } from "../../messages/security-emails.ts";
import { invitationMessage } from "../../messages/wording.ts";
import type { Call } from "../call.ts";

const invitationLifetimeMs = 7 * dayMs;
/** A reset link that an administrator delivers personally stays valid for longer than an e-mailed link. */
const handedLinkLifetimeMs = dayMs;

/** Handles `CreateUser`. */
export async function createUser(request: CreateUserRequest, { gateway, caller, scope, execute }: Call) {
  const { password, isAdmin, phone, channels, isForced, convertsGuest } = request;
  requireEmail(request.email);
  requirePassword(password, { email: request.email, mayBeCommon: isForced });
  if (phone !== "" && !isPhoneNumber(phone))
    throw new HoldfastError(
      "invalidArgument",
      "Enter the phone number in international format, such as +4915112345678. Nothing was changed.",
    );
  if (!channels.every(isContactChannel))
    throw new HoldfastError(
      "invalidArgument",
      "The channel for sign-in codes must be 'email' or 'sms'. Nothing was changed.",
    );
  const email = normaliseEmail(request.email);
  const former = isForced ? await findUser(gateway.masters, { email }, scope) : undefined;
  const passwordHash = await gateway.passwordHasher.hash(password, accountClient(caller.userId));
  const done = await execute("createUser", { email, passwordHash, isAdmin, phone, channels, isForced, convertsGuest });
  reportSecurityChange(gateway, former, "passwordReset");
  return { userId: must(done.outcome, "a created account has an outcome").userId };
}

/**
 * Handles `InviteUser`. The invitation link is returned and also sent by e-mail. `isSent` is false if e-mail is not
 * configured, in which case the message goes to the outbox.
 */
export async function inviteUser(request: InviteUserRequest, { gateway, caller, scope, execute, language }: Call) {
  const { name, isAdmin, quotaBytes, convertsGuest } = request;
  requireEmail(request.email);
  const email = normaliseEmail(request.email);
  // Like a password link, a renewed invitation opens an account that may already have shares and groups.
  const denial = checkPermission("confirmedAdministrator", caller, gateway.clock.wallMs());
  if (denial !== undefined && (await findUser(gateway.masters, { email }, scope)) !== undefined)
    throw new HoldfastError(denial.kind, denial.message);
  if (denial === undefined) await gateway.sessions.requireCurrentPassword(caller, scope);
  const page = pageUrlOf(gateway, request.pageUrl);
  const isSent = await gateway.messages.isSet("email");
  const token = newToken(gateway.random);
  const expiresAtMs = gateway.clock.wallMs() + invitationLifetimeMs;
  const secret = { tokenSha256: tokenSha256(token), lifetimeMs: BigInt(invitationLifetimeMs) };
  const done = await execute("inviteUser", { email, name, isAdmin, quotaBytes, convertsGuest, ...secret });
  const { userId } = must(done.outcome, "an invitation has an outcome");
  const link = `${page}/invite#${token}`;
  const message = invitationMessage({ name: name.trim(), sender: caller, link }, language);
  gateway.messages.send({ ...message, to: email, expiresAtMs }, accountClient(caller.userId));
  return { userId, link, expiresAtMs: BigInt(expiresAtMs), isSent };
}

/** Handles `SetCodeWays`, and tells the user if they have lost a way of signing in. */
export async function setCodeWays(request: SetCodeWaysRequest, { gateway, caller, scope, execute }: Call) {
  const { userId, phone, channels, isAuthenticatorRemoved } = request;
  const user = await findUser(gateway.masters, { userId }, scope);
  await execute("setCodeWays", { ...request, isOwnAccount: userId === caller.userId });
  if (isAuthenticatorRemoved && user?.hasAuthenticator === true)
    reportSecurityChange(gateway, user, "authenticatorRemoved");
  if (user?.channels.some((channel) => !channels.includes(channel) || (channel === "sms" && phone !== user.phone)))
    reportSecurityChange(gateway, user, "codesChanged");
}

/** Handles `CreatePasswordLink`. The link can be shown only once, because only its hash is stored. */
export async function createPasswordLink({ userId, pageUrl }: CreatePasswordLinkRequest, { gateway, execute }: Call) {
  const page = pageUrlOf(gateway, pageUrl);
  const token = newToken(gateway.random);
  const expiresAtMs = BigInt(gateway.clock.wallMs() + handedLinkLifetimeMs);
  const secret = { tokenSha256: tokenSha256(token), lifetimeMs: BigInt(handedLinkLifetimeMs) };
  await execute("issuePasswordLink", { userId, ...secret, isHanded: true });
  return { link: `${page}/reset#${token}`, expiresAtMs };
}

/**
 * Returns the URL of the web app without a trailing slash. The public URL takes precedence over the requested one,
 * because the recipient may not be able to reach the address that the administrator uses. Errors: invalidArgument.
 */
function pageUrlOf({ config }: Call["gateway"], requestedUrl: string): string {
  if (config.hasPublicUrl) return config.pageUrl;
  const url = URL.parse(requestedUrl);
  if (url !== null && /^https?:$/.test(url.protocol)) return `${url.origin}${url.pathname.replace(/\/+$/, "")}`;
  throw new HoldfastError(
    "invalidArgument",
    "The request must include the URL of the web app (pageUrl). Nothing was changed.",
  );
}

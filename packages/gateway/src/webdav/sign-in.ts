import { emailKey, HoldfastError, phrase } from "@holdfast/base";
import type { Permission } from "../auth/policy.ts";
import { plainAppPassword } from "../auth/secrets/token.ts";
import type { Caller } from "../fs/caller.ts";
import type { Gateway } from "../gateway.ts";
import { header, type Exchange } from "../http/exchange.ts";
import { credentialOf, userNameOf } from "../http/headers/authorization.ts";

/**
 * The methods that require only read permission. LOCK, UNLOCK and PROPPATCH are included because Explorer sends these
 * requests even when it is only reading a file, and cannot open the file if they are refused here. A read-only caller
 * still cannot change anything, because `Locks` and `proppatch` check for write permission before storing anything.
 */
const readingMethods = new Set([
  "OPTIONS",
  "GET",
  "HEAD",
  "PROPFIND",
  "REPORT",
  "SEARCH",
  "LOCK",
  "UNLOCK",
  "PROPPATCH",
]);

/**
 * Authenticates a request by the app password in its `Authorization` header. Sessions and cookies are ignored. By
 * default, the method determines the required permission. Errors: unauthenticated, denied, unavailable.
 */
export async function authenticateApp(
  { sessions, failedSignIns }: Gateway,
  { request, info, scope }: Exchange,
  permission: Exclude<Permission, "nobody"> = readingMethods.has(request.method ?? "") ? "read" : "write",
  authorization = header(request, "authorization"),
): Promise<Caller> {
  const token = credentialOf(authorization);
  const userName = userNameOf(authorization);
  if (token === undefined || plainAppPassword(token) === undefined) {
    // Clients send their first request without a password, to learn how to sign in.
    if (token !== undefined && token !== "") failedSignIns.noteByName("app_password", userName, scope);
    const message = phrase(
      "Sign in with your e-mail address and an app password, which you can create on the Security page of the web app. Your account password does not work here.",
    );
    throw new HoldfastError("unauthenticated", message);
  }
  const caller = await sessions.authorise({ token, ip: info.ip, permission, userName }, scope);
  // Compare the user name only if it is an e-mail address, because some clients send a user id instead. Windows puts a
  // domain and a backslash before the address.
  const [name, own] = [emailKey(userName), emailKey(caller.email)];
  if (!name.includes("@") || name === own || name.endsWith(`\\${own}`)) return caller;
  failedSignIns.noteByName("app_password", userName, scope);
  throw new HoldfastError("unauthenticated", phrase("This app password belongs to another e-mail address."));
}

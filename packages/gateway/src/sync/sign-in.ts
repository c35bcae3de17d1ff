/**
 * Lets an app obtain an app password through login flow v2, and revoke it later. Source: Nextcloud's developer manual,
 * "Login Flow".
 */
import { HoldfastError, ignoringKinds } from "@holdfast/base";
import type { Gateway } from "../gateway.ts";
import { sendJson } from "../http/error-response.ts";
import type { Exchange } from "../http/exchange.ts";
import { readParameters } from "./parameters.ts";
import { appUserIdOf } from "./user-id.ts";

/** Starts a login flow. The response tells the app which page to open in the browser, and which URL to poll. */
export async function startLogin({ loginFlow }: Gateway, { response, info, scope }: Exchange): Promise<void> {
  const { pollToken, request } = await loginFlow.start({ client: info.userAgent, ip: info.ip }, scope);
  sendJson(response, 200, {
    poll: { token: pollToken, endpoint: `${info.webAppUrl}index.php/login/v2/poll` },
    login: `${info.webAppUrl}approve/${request}`,
  });
}

/**
 * Sends the app password to the first poll after the user's approval. All other polls get an empty 404. This includes
 * polls that fail temporarily, because any other response makes an app stop polling.
 */
export async function pollLogin({ loginFlow }: Gateway, exchange: Exchange): Promise<void> {
  const { response, info, scope } = exchange;
  const pollToken = (await readParameters(exchange)).get("token") ?? "";
  const granted = await loginFlow
    .poll({ pollToken, ip: info.ip }, scope)
    .catch(ignoringKinds("unavailable", "deadline", "notLeader", "tooBusy"));
  if (granted === undefined)
    return void response.writeHead(404, { "Content-Length": 0, "Cache-Control": "no-store" }).end();
  const { caller, password } = granted;
  sendJson(response, 200, {
    server: info.webAppUrl.slice(0, -1),
    loginName: appUserIdOf(caller),
    appPassword: password,
  });
}

/** Revokes the caller's app password. An app calls this when its user removes the account. */
export async function endOwnPassword({ appPasswords }: Gateway, exchange: Exchange): Promise<[]> {
  await appPasswords.endOwn(await exchange.caller(), exchange.scope);
  return [];
}

/**
 * Refuses to exchange a password for an app password. Apps request this exchange for any password that the user enters,
 * and a 403 response tells them to keep using that password. Only an app password reaches this handler. Sync routes
 * refuse an account password with 401, because accepting it would bypass two-factor authentication.
 */
export async function refuseAnotherPassword(): Promise<never> {
  throw new HoldfastError("denied", "This password is already an app password. Continue to use it.");
}

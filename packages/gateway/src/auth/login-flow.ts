import { create } from "@bufbuild/protobuf";
import { fromHex, HoldfastError, ignoringKinds, minuteMs, must, phrase, toHex } from "@holdfast/base";
import { GetAppPasswordRequestSchema, RecordUseSchema } from "@holdfast/proto/master/v1/app_passwords";
import type { Caller } from "../fs/caller.ts";
import { evictOldest } from "../fs/evict-oldest.ts";
import type { RequestScope } from "../fs/ports.ts";
import { actorOf } from "../fs/requester.ts";
import type { AppPasswords } from "./app-passwords.ts";
import { deviceNameOf } from "./device-name.ts";
import { decryptState, encryptState } from "./secrets/encryptor.ts";
import { callerOfApp, type SessionsDeps, type SignInOrigin } from "./session-deps.ts";
import { appPasswordOf, appPasswordSha256, newToken } from "./secrets/token.ts";

const requestPurpose = "device request";
const passwordPurpose = "device password";
const approvalMsMax = 20 * minuteMs;
/**
 * How long an app may poll for its password. The period is longer than the time allowed for approval, because the
 * Android app polls only after the user has switched back from the browser.
 */
const pollMsMax = 30 * minuteMs;
const requestCharactersMax = 1000;
const declinedKeptMax = 10_000;

/**
 * An app's request for access, which is waiting for approval. The URL of the approval page contains the request in
 * encrypted form.
 */
export interface DeviceRequest {
  readonly name: string;
  /** The app's IP address, or empty if a proxy hides it. */
  readonly ip: string;
  readonly startedAtMs: number;
  /** The hash of the app password that the app will get, in hex. */
  readonly passwordSha256: string;
}

type LoginFlowDeps = Pick<SessionsDeps, "masters" | "encryptor" | "clock" | "random"> & {
  readonly appPasswords: AppPasswords;
};

/**
 * Gives an app its password after the user has approved the app in a browser (Nextcloud's login flow v2; ADR 61).
 * Nothing is stored before the approval: the password is a MAC of the app's poll token, so any gateway can derive it.
 * Every method can throw `unavailable`, or `precondition` if the cluster has no secret.
 */
export class LoginFlow {
  readonly #deps: LoginFlowDeps;
  /** The `passwordSha256` of each request that was declined at this gateway, oldest first. */
  readonly #declined = new Set<string>();

  constructor(deps: LoginFlowDeps) {
    this.#deps = deps;
  }

  /**
   * Starts a login flow. Returns a secret poll token for the app, and an encrypted request for the browser. The request
   * contains neither the poll token nor the password.
   */
  async start(
    { client, ip = "" }: SignInOrigin,
    { signal }: RequestScope,
  ): Promise<{ readonly pollToken: string; readonly request: string }> {
    const { encryptor, clock, random } = this.#deps;
    const startedAtMs = Math.floor(clock.wallMs());
    const pollToken = `${startedAtMs}-${newToken(random)}`;
    const passwordSha256 = toHex(appPasswordSha256(await this.#passwordOf(pollToken, signal)));
    const request: DeviceRequest = { name: deviceNameOf(client), ip, startedAtMs, passwordSha256 };
    const encrypted = await encryptState(encryptor, requestPurpose, request, signal);
    return { pollToken, request: Buffer.from(encrypted).toString("base64url") };
  }

  /**
   * Decrypts a request. Throws `notFound` if the request is damaged, has expired, was already approved, or was declined
   * at this gateway.
   */
  async open(text: string, scope: RequestScope): Promise<DeviceRequest> {
    const { encryptor, clock } = this.#deps;
    const encrypted = Buffer.from(text.slice(0, requestCharactersMax), "base64url");
    const request = await decryptState<DeviceRequest>(encryptor, requestPurpose, encrypted, scope.signal);
    if (request === undefined || clock.wallMs() - request.startedAtMs > approvalMsMax)
      throw new HoldfastError(
        "notFound",
        phrase("This request has expired, or its URL is incomplete. Start again in the app."),
      );
    if (this.#declined.has(request.passwordSha256))
      throw new HoldfastError("notFound", phrase("This request was declined."));
    if ((await this.#find(passwordSha256Of(request), scope)) !== undefined)
      throw new HoldfastError("notFound", phrase("This request has already been approved."));
    return request;
  }

  /** Creates the app password, and returns its name. Throws the same errors as `open` and `AppPasswords.addDevice`. */
  async approve(
    caller: Caller,
    { request, mayDeletePermanently }: { readonly request: string; readonly mayDeletePermanently: boolean },
    scope: RequestScope,
  ): Promise<string> {
    const opened = await this.open(request, scope);
    const device = { name: opened.name, mayDeletePermanently, tokenSha256: passwordSha256Of(opened) };
    return this.#deps.appPasswords.addDevice(caller, device, scope);
  }

  /**
   * Declines a request. The decision is remembered only by this gateway, and only until the gateway restarts. Throws
   * the same errors as `open`.
   */
  async decline(request: string, scope: RequestScope): Promise<void> {
    this.#declined.add((await this.open(request, scope)).passwordSha256);
    evictOldest(this.#declined, declinedKeptMax);
  }

  /**
   * Returns the app password the first time that the app polls after the approval. Returns undefined at any other time,
   * or if the token is wrong or has expired.
   */
  async poll(
    { pollToken, ip = "" }: { readonly pollToken: string; readonly ip: string | undefined },
    scope: RequestScope,
  ): Promise<{ readonly caller: Caller; readonly password: string } | undefined> {
    const { masters, clock } = this.#deps;
    // The start time in the poll token cannot be forged, because the password is derived from the whole token and a
    // changed token would yield a different password.
    const [, startedAtMs] = /^(\d{1,15})-[\w-]{43}$/.exec(pollToken) ?? [];
    if (startedAtMs === undefined || clock.wallMs() - Number(startedAtMs) > pollMsMax) return undefined;
    const password = await this.#passwordOf(pollToken, scope.signal);
    const tokenSha256 = appPasswordSha256(password);
    const caller = await this.#find(tokenSha256, scope);
    const isUnused = caller?.lastUse.atMs === 0;
    if (!isUnused) return undefined;
    const value = create(RecordUseSchema, { tokenSha256, address: ip, mustBeFirst: true });
    const claimed = await masters
      .execute({ case: "recordUse", value }, { ...scope, actor: actorOf(caller) })
      .catch(ignoringKinds("notFound"));
    return claimed && { caller, password };
  }

  async #passwordOf(pollToken: string, signal: AbortSignal): Promise<string> {
    return appPasswordOf(await this.#deps.encryptor.mac(passwordPurpose, [pollToken], signal));
  }

  async #find(tokenSha256: Uint8Array, scope: RequestScope): Promise<Caller | undefined> {
    const found = await this.#deps.masters.queries
      .getAppPassword(create(GetAppPasswordRequestSchema, { tokenSha256 }), scope)
      .catch(ignoringKinds("notFound"));
    return found?.user && found.appPassword && callerOfApp(found.user, found.appPassword);
  }
}

function passwordSha256Of({ passwordSha256 }: DeviceRequest): Uint8Array {
  return must(fromHex(passwordSha256), "a request that can be decrypted is one of ours");
}

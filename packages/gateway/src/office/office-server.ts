import {
  errorMessageOf,
  extensionOf,
  HoldfastError,
  ignoringKinds,
  isHoldfastError,
  minuteMs,
  parseObject,
  phrase,
  secondMs,
} from "@holdfast/base";
import type { Clock, Timers } from "@holdfast/runtime";
import type { OfficeConfig } from "../gateway-config.ts";

/** The editor's URL changes when Collabora Online is upgraded, so the discovery document is cached only briefly. */
const discoveryKeptMs = 5 * minuteMs;
const timeoutMs = 10 * secondMs;

/** The client of the office server, such as Collabora Online or ONLYOFFICE. */
export class OfficeServer {
  readonly config: OfficeConfig;
  readonly #clock: Clock;
  readonly #timers: Timers;
  #cached: { readonly templates: ReadonlyMap<string, string>; readonly untilMs: number } | undefined;

  constructor(config: OfficeConfig, { clock, timers }: { readonly clock: Clock; readonly timers: Timers }) {
    this.config = config;
    this.#clock = clock;
    this.#timers = timers;
  }

  /** Returns the URL at which a browser edits a file. `fileId` is the file's id in WOPI. Errors: precondition. */
  async editorUrl(file: { readonly name: string; readonly fileId: string }, language: string): Promise<string> {
    const isFresh = this.#clock.monotonicMs() < (this.#cached?.untilMs ?? 0);
    const templates = isFresh ? this.#cached?.templates : await this.#discover().catch(ignoringKinds("precondition"));
    if (templates === undefined)
      throw new HoldfastError(
        "precondition",
        phrase("The office server is not responding. Try again later, or ask your administrator to check it."),
      );
    const template = templates.get(extensionOf(file.name));
    if (template === undefined)
      throw new HoldfastError("precondition", phrase("The office server cannot edit this type of file."));
    // The optional parameters in a template have the form `<name=PLACEHOLDER&>`. Its origin is ignored, because a server
    // behind a proxy often reports a wrong one, and tokens must go only to the configured server.
    const { pathname, search } = new URL(template.replaceAll(/<[^>]*>/g, ""), this.config.url);
    const url = Object.assign(new URL(this.config.url), { pathname, search });
    const sourceName = /<(\w+)=WOPI_SOURCE/.exec(template)?.[1] ?? "WOPISrc";
    url.searchParams.set(sourceName, `${this.config.callbackUrl}/wopi/files/${file.fileId}`);
    url.searchParams.set(/<(\w+)=UI_LLCC/.exec(template)?.[1] ?? "lang", language);
    return url.href;
  }

  /** Tests the connection in both directions. See `holdfast.office.v1.CheckOfficeServerResponse`. */
  async check(): Promise<{ readonly problem?: string; readonly isCallbackConfirmed?: boolean }> {
    const { callbackUrl } = this.config;
    try {
      await this.#discover();
      const { body } = await this.#request("wopiAccessCheck", { callbackUrl: `${callbackUrl}/healthz` });
      // Only Collabora Online offers this test.
      const status = parseObject(body.toString())?.["status"];
      if (typeof status !== "string" || status === "Ok") return { isCallbackConfirmed: status === "Ok" };
      return { problem: `The office server cannot use Holdfast at ${callbackUrl} (${status}). ${adviceFor(status)}` };
    } catch (thrown) {
      if (!isHoldfastError(thrown, "precondition")) throw thrown;
      return { problem: thrown.message };
    }
  }

  /** Fetches and caches the discovery document. Throws `precondition` with a message for administrators. */
  async #discover(): Promise<ReadonlyMap<string, string>> {
    const { url, status, body } = await this.#request("discovery");
    const templates = await import("./discovery.ts")
      .then(({ parseDiscovery }) => parseDiscovery(body))
      .catch(ignoringKinds("invalidArgument", "tooLarge"));
    if (templates === undefined || templates.size === 0)
      throw new HoldfastError(
        "precondition",
        `${url} responded with HTTP ${status}, and did not list any editors. Check --office-url and your reverse proxy. ONLYOFFICE must be started with WOPI_ENABLED=true.`,
      );
    this.#cached = { templates, untilMs: this.#clock.monotonicMs() + discoveryKeptMs };
    return templates;
  }

  async #request(name: string, json?: object) {
    const url = `${this.config.url}/hosting/${name}`;
    const post = json && {
      method: "POST",
      headers: { "Content-Type": "application/json" },
      body: JSON.stringify(json),
    };
    const attempt = new AbortController();
    const limit = this.#timers.after(timeoutMs, () => attempt.abort(new Error("timed out")));
    try {
      const response = await fetch(url, { ...post, redirect: "manual", signal: attempt.signal });
      return { url, status: response.status, body: Buffer.from(await response.arrayBuffer()) };
    } catch (cause) {
      // The message of `fetch` itself is only "fetch failed".
      const reason = errorMessageOf(cause instanceof Error ? (cause.cause ?? cause) : cause);
      const advice = /certificate/i.test(reason)
        ? "Give the office server a valid certificate, or name your certificate authority in NODE_EXTRA_CA_CERTS."
        : "Check that the office server is running, and that it and the gateway can reach each other.";
      throw new HoldfastError("precondition", `The gateway got no response from ${url} (${reason}). ${advice}`, {
        cause,
      });
    } finally {
      limit.cancel();
    }
  }
}

/** Explains a status of Collabora Online's `wopiAccessCheck`. */
function adviceFor(status: string): string {
  if (status === "WopiHostNotAllowed") return "Allow this URL in the aliasgroup1 setting of Collabora Online.";
  if (/Certificate|Ssl|Https/.test(status))
    return "Serve both Holdfast and the office server over HTTPS, with certificates that the office server trusts.";
  return "Set --office-callback-url to a URL of Holdfast that the office server can reach.";
}

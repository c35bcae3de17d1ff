import { Agent, request as httpRequest, type IncomingMessage } from "node:http";
import { Agent as TlsAgent, request as httpsRequest } from "node:https";
import { backOffMs, errorCodeOf, errorMessageOf, HoldfastError, minuteMs, secondMs } from "@holdfast/base";
import { trustSystemAuthorities } from "../../../system-authorities.ts";
import { FinalError, pause } from "../../../transfer/retry.ts";

/** Nextcloud sends nothing until it has read a whole folder, which can take minutes. */
const idleTimeoutMs = 5 * minuteMs;
const redirectsMax = 5;
/** With these limits, a request is repeated for about two minutes, which is long enough for a server to restart. */
const attemptsMax = 12;
const backOffLimits = { minMs: 250, maxMs: 30 * secondMs };
const retryAfterMsMax = 5 * minuteMs;

const temporaryStatuses = new Set([408, 423, 425, 429, 502, 503, 504]);
const redirectStatuses = new Set([301, 302, 303, 307, 308]);
/** The codes of connection errors that a retry cannot fix. */
const permanentCodePattern = /CERT|SSL|TLS|^UNABLE_TO_|^EPROTO$|^ENOTFOUND$/;

/** A failure of the source that is worth a retry. */
export class TemporaryError extends HoldfastError {
  /** How long the source asked us to wait, if it did. */
  readonly retryAfterMs: number | undefined;

  constructor(message: string, retryAfterMs?: number) {
    super("unavailable", message);
    this.retryAfterMs = retryAfterMs;
  }
}

/** A request to the source. Both methods only read, so an import cannot change the source. */
export interface SourceRequest {
  readonly method: "GET" | "PROPFIND";
  /** The percent-encoded path, and the query. */
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  /** Set for file content, which some servers redirect to an object store. */
  readonly mayLeaveOrigin?: true;
  readonly signal: AbortSignal;
}

/** The account on the source. */
export interface Credentials {
  readonly user: string;
  readonly password: string;
}

/** Sends requests to one WebDAV server. The password is sent to that server's origin and nowhere else. */
export class SourceClient {
  readonly origin: string;
  readonly #authorization: Readonly<Record<string, string>>;
  readonly #agents = { http: new Agent({ keepAlive: true }), https: new TlsAgent({ keepAlive: true }) };

  constructor(origin: string, credentials: Credentials | undefined) {
    this.origin = origin;
    const pair = credentials && Buffer.from(`${credentials.user}:${credentials.password}`).toString("base64");
    this.#authorization = pair === undefined ? {} : { Authorization: `Basic ${pair}` };
    if (origin.startsWith("https:")) trustSystemAuthorities();
  }

  /** Closes all connections. */
  close(): void {
    for (const agent of Object.values(this.#agents)) agent.destroy();
  }

  /**
   * Sends a request once, and returns a successful response. Read its body with `bodyOf`. Throws `TemporaryError`,
   * `unauthenticated`, or a `FinalError` whose kind is `notFound`, `denied` or `internal`.
   */
  async send(request: SourceRequest): Promise<IncomingMessage> {
    let url = new URL(this.origin + request.path);
    for (let redirectCount = 0; redirectCount <= redirectsMax; redirectCount++) {
      const response = await this.#sendTo(url, request);
      const { statusCode = 0, headers } = response;
      if (statusCode >= 200 && statusCode < 300) return response;
      response.destroy();
      const next = redirectStatuses.has(statusCode) ? URL.parse(headers.location ?? "", url.href) : null;
      if (next === null) throw errorOf(response, url.origin === this.origin);
      const isSafe = next.protocol === "https:" || next.protocol === url.protocol;
      if (next.origin !== this.origin && !(isSafe && request.mayLeaveOrigin))
        throw new FinalError(
          "denied",
          `The source redirects to ${next.origin}${next.pathname}. The password was not sent there. If you trust that server, import from its URL instead.`,
        );
      url = next;
    }
    throw new FinalError("internal", `The source redirected the request more than ${redirectsMax} times.`);
  }

  #sendTo(url: URL, { method, headers, body, signal }: SourceRequest): Promise<IncomingMessage> {
    const isTls = url.protocol === "https:";
    return new Promise((resolve, reject) => {
      const outgoing = (isTls ? httpsRequest : httpRequest)(url, {
        method,
        signal,
        agent: isTls ? this.#agents.https : this.#agents.http,
        timeout: idleTimeoutMs,
        headers: {
          "User-Agent": "holdfast-import",
          "Accept-Encoding": "identity",
          ...(url.origin === this.origin ? this.#authorization : {}),
          ...(body === undefined ? {} : { "Content-Length": Buffer.byteLength(body) }),
          ...headers,
        },
      });
      outgoing.on("timeout", () => outgoing.destroy(new Error("it sent nothing for five minutes")));
      outgoing.on("error", (cause) => reject(connectionError(cause, url.origin)));
      outgoing.once("response", resolve);
      outgoing.end(body);
    });
  }
}

/** Yields the body of a response. Throws `TemporaryError` if the connection breaks. */
export async function* bodyOf(response: IncomingMessage): AsyncGenerator<Buffer> {
  try {
    for await (const piece of response) yield piece as Buffer;
  } catch (cause) {
    throw connectionError(cause);
  }
}

function connectionError(cause: unknown, server = "the source"): HoldfastError {
  const code = errorCodeOf(cause);
  if (code === "ABORT_ERR") return new HoldfastError("cancelled", "Interrupted.", { cause });
  if (!permanentCodePattern.test(code ?? ""))
    return new TemporaryError(`The connection to ${server} failed (${code ?? errorMessageOf(cause)}).`);
  const advice =
    code === "ENOTFOUND"
      ? "Check the URL."
      : "Check the URL. If the source has a private certificate, set NODE_EXTRA_CA_CERTS to the file of its authority.";
  return new HoldfastError("unavailable", `The connection to ${server} failed (${code}). ${advice}`, { cause });
}

function errorOf({ statusCode = 0, headers }: IncomingMessage, isFromSource: boolean): HoldfastError {
  const message = `The source responded with status ${statusCode}${statusCode === 423 ? " (locked)" : ""}.`;
  if (temporaryStatuses.has(statusCode)) return new TemporaryError(message, retryAfterMsOf(headers["retry-after"]));
  if (statusCode === 401 && isFromSource)
    return new HoldfastError(
      "unauthenticated",
      "The source refused the sign-in. Check --user and the password. If the account uses two-factor authentication or single sign-on, create an app password there and use it instead.",
    );
  if ([404, 405, 410, 501].includes(statusCode)) return new FinalError("notFound", message);
  return new FinalError(statusCode === 403 ? "denied" : "internal", message);
}

function retryAfterMsOf(header = ""): number | undefined {
  const waitMs = /^\d+$/.test(header) ? Number(header) * secondMs : Date.parse(header) - Date.now();
  return Number.isNaN(waitMs) ? undefined : Math.min(Math.max(waitMs, 0), retryAfterMsMax);
}

/**
 * Waits before the next attempt. `failureCount` includes this failure. Throws `thrown` instead if it is not temporary,
 * or if there have been too many attempts.
 */
export async function waitToRetry(thrown: unknown, failureCount: number, signal: AbortSignal): Promise<void> {
  if (!(thrown instanceof TemporaryError) || failureCount >= attemptsMax) throw thrown;
  await pause(thrown.retryAfterMs ?? backOffMs(backOffLimits, failureCount - 1, Math.random()), signal);
}

/** Repeats `attempt` while it throws `TemporaryError`, for about two minutes. */
export async function withSourceRetries<T>(attempt: () => Promise<T>, signal: AbortSignal): Promise<T> {
  for (let failureCount = 1; ; failureCount++) {
    try {
      return await attempt();
    } catch (thrown) {
      await waitToRetry(thrown, failureCount, signal);
    }
  }
}

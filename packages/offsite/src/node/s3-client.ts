import type { Agent } from "node:http";
import { backOffMs, errorCodeOf, HoldfastError, isHoldfastError, minuteMs, s3Region } from "@holdfast/base";
import { formatLocation, type S3Location } from "../core/location.ts";
import type { RepositoryPorts } from "../repository.ts";
import type { TransferOptions } from "../target.ts";
import type { S3Access } from "./s3-access.ts";
import { createAgent, exchange, type HttpResponse } from "./s3-http.ts";
import { isCertificateError, networkError, refusalOf, type S3Refusal } from "./s3-responses.ts";
import { S3Signer } from "./s3-signer.ts";

export interface S3Limits {
  /** A request fails if its connection is silent for this long. */
  readonly idleMsMax: number;
  /** A request is not retried once this much time has passed since its first failure. */
  readonly retryMsMax: number;
}

const defaultLimits: S3Limits = { idleMsMax: minuteMs, retryMsMax: 2 * minuteMs };
const backOff = { minMs: 200, maxMs: 15_000 };
/** A server that has never responded is probably misspelt, so the administrator gets the error sooner. */
const firstContactAttemptsMax = 3;

export interface S3Request extends TransferOptions {
  readonly method: "GET" | "HEAD" | "PUT" | "DELETE";
  /** The object's whole key, or the empty string for the bucket. */
  readonly key: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: readonly Uint8Array[];
  /** Returns the content as `stream`. An error while the caller reads that stream is not retried. */
  readonly isStreamed?: boolean;
}

export interface S3Response extends HttpResponse {
  /** Undefined for a success. */
  readonly refusal: S3Refusal | undefined;
  /** Whether an earlier attempt may have taken effect. */
  readonly isRetry: boolean;
}

/** Signs requests to one bucket, and retries them after temporary failures. It never follows a redirect to another host. */
export class S3Client {
  readonly description: string;
  readonly #bucket: string;
  readonly #access: S3Access;
  readonly #endpoint: URL | undefined;
  readonly #ports: RepositoryPorts;
  readonly #limits: S3Limits;
  readonly #agent: Agent;
  readonly #signingKeys = new Map<string, ArrayBuffer>();
  #region: string;
  /** Whether the bucket is addressed in the host name instead of the path. */
  #isVirtualHost: boolean;
  #hasResponded = false;

  /** Throws `invalidArgument`. */
  constructor(location: S3Location, access: S3Access, ports: RepositoryPorts, limits = defaultLimits) {
    const { bucket, prefix, endpoint = access.endpoint, region = access.region } = location;
    if (!/^[\w-]*$/.test(region)) throw new HoldfastError("invalidArgument", "The S3 region is not valid.");
    if (/[^!-~]/.test(access.accessKeyId + access.sessionToken))
      throw new HoldfastError("invalidArgument", "The S3 access key contains a space or another invalid character.");
    this.description = formatLocation({ kind: "s3", bucket, prefix });
    this.#bucket = bucket;
    this.#access = access;
    this.#endpoint = endpoint === "" ? undefined : parseEndpoint(endpoint);
    this.#region = region === "" ? s3Region : region;
    // Servers other than Amazon's rarely have a wildcard in DNS.
    this.#isVirtualHost = (access.isVirtualHost ?? this.#endpoint === undefined) && fitsInHostName(bucket);
    this.#ports = ports;
    this.#limits = limits;
    this.#agent = createAgent(this.#urlOf({ key: "" }), access.authorityPem);
  }

  /** Returns the final response, which may be a refusal. Throws `unavailable` if there is none, or `cancelled`. */
  async send(request: S3Request): Promise<S3Response> {
    const { clock, timers, random } = this.#ports;
    let deadlineMs: number | undefined;
    let isRedirected = false;
    for (let failures = 0; ;) {
      const [region, isVirtualHost] = [this.#region, this.#isVirtualHost];
      const outcome = await this.#attempt(request);
      const refusal = "error" in outcome || outcome.status < 300 ? undefined : refusalOf(outcome);
      if (refusal !== undefined && !["", region].includes(refusal.region) && !isRedirected && isAboutRegion(refusal)) {
        [this.#region, isRedirected] = [refusal.region, true];
        continue;
      }
      if (refusal?.needsVirtualHost === true && !isVirtualHost && this.#canUseVirtualHost()) {
        this.#isVirtualHost = true;
        continue;
      }
      deadlineMs ??= clock.monotonicMs() + this.#limits.retryMsMax;
      const isLate = clock.monotonicMs() >= deadlineMs;
      if ("error" in outcome) {
        if (isLate || !this.#isWorthRetrying(outcome.error, failures + 1))
          throw networkError(this.description, this.#urlOf(request), outcome.error);
      } else if (isLate || refusal?.isTemporary !== true) return { ...outcome, refusal, isRetry: failures > 0 };
      await timers.sleep(backOffMs(backOff, failures++, random.fraction()), request.signal);
    }
  }

  /** Retrying does not help against a bad certificate, and a server that has never responded gets only a few attempts. */
  #isWorthRetrying(error: unknown, attemptCount: number): boolean {
    return !isCertificateError(error) && (this.#hasResponded || attemptCount < firstContactAttemptsMax);
  }

  close(): void {
    this.#agent.destroy();
  }

  async #attempt(request: S3Request): Promise<HttpResponse | { readonly error: unknown }> {
    const { method, body, signal, pace, isStreamed } = request;
    const { accessKeyId, secretAccessKey, sessionToken } = this.#access;
    const url = this.#urlOf(request);
    const signed = await new S3Signer({
      method,
      url: url.href,
      headers: request.headers ?? {},
      service: "s3",
      region: this.#region,
      accessKeyId,
      secretAccessKey,
      sessionToken,
      cache: this.#signingKeys,
    }).sign();
    const headers = Object.fromEntries(signed.headers);
    try {
      const { idleMsMax } = this.#limits;
      const agent = this.#agent;
      const response = await exchange({ method, url, headers, body, agent, idleMsMax, signal, pace, isStreamed });
      this.#hasResponded = true;
      return response;
    } catch (error) {
      if (signal?.aborted === true) throw new HoldfastError("cancelled", "The operation was cancelled.");
      if (isHoldfastError(error) || errorCodeOf(error) === undefined) throw error;
      return { error };
    }
  }

  #canUseVirtualHost(): boolean {
    return fitsInHostName(this.#bucket) && URL.canParse(`http://${this.#bucket}.${this.#urlOf({ key: "" }).host}`);
  }

  #urlOf({ key, query = {} }: Pick<S3Request, "key" | "query">): URL {
    const amazon = `s3.${this.#region}.amazonaws.com${this.#region.startsWith("cn-") ? ".cn" : ""}`;
    const server = this.#endpoint?.href.replace(/\/+$/, "") ?? `https://${amazon}`;
    const bucket = this.#isVirtualHost ? server.replace("://", `://${this.#bucket}.`) : `${server}/${this.#bucket}`;
    const path = key === "" ? "" : `/${key.split("/").map(percentEncoded).join("/")}`;
    const parameters = Object.entries(query).map(([name, value]) => `${name}=${percentEncoded(value)}`);
    return new URL(`${bucket}${path}${parameters.length === 0 ? "" : "?"}${parameters.join("&")}`);
  }
}

/** A wildcard certificate does not cover bucket names with dots. */
function fitsInHostName(bucket: string): boolean {
  return /^[a-z\d-]+$/.test(bucket);
}

/** Some servers name their region in every error, even if they accept any. */
function isAboutRegion({ status, code }: S3Refusal): boolean {
  return status === 301 || status === 307 || (status === 400 && /^$|^Authorization|Region|Location/.test(code));
}

/** Encodes everything except the unreserved characters, as the signature does. */
function percentEncoded(text: string): string {
  return encodeURIComponent(text).replace(/[!'()*]/g, (mark) => `%${mark.charCodeAt(0).toString(16).toUpperCase()}`);
}

function parseEndpoint(text: string): URL {
  const url = URL.parse(text.includes("://") ? text : `https://${text}`);
  if (url !== null && /^https?:$/.test(url.protocol) && url.username + url.password + url.search + url.hash === "")
    return url;
  throw new HoldfastError(
    "invalidArgument",
    "The S3 endpoint must be a URL such as https://s3.example.org, without credentials or parameters.",
  );
}

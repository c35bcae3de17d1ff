import { createHmac, hash } from "node:crypto";
import type { Connection, Request, Response } from "../versus/connection.ts";
import type { S3Service } from "../versus/store.ts";

export interface S3Call extends Omit<Request, "target"> {
  /** The object key, which must not need URL encoding. An empty key addresses the bucket. */
  readonly key: string;
  /** The query parameters, which must be sorted by name. */
  readonly query?: Readonly<Record<string, string>>;
}

type Credentials = Pick<S3Service, "origin" | "accessKeyId" | "secretAccessKey">;

const signedHeaders = "host;x-amz-content-sha256;x-amz-date";
/**
 * Bodies are not signed, because the other stores would then have to hash them. Holdfast hashes every body in either
 * case.
 */
const payload = "UNSIGNED-PAYLOAD";

/** Sends requests to one bucket and signs each with Signature V4. Signing costs one hash and one HMAC per request. */
export class SigningClient {
  readonly #service: Credentials;
  readonly #host: string;
  #signer: { readonly second: number; readonly time: string; readonly scope: string; readonly key: Buffer } | undefined;

  constructor(service: Credentials) {
    this.#service = service;
    this.#host = new URL(service.origin).host;
  }

  /** Rejects unless the status is 2xx. */
  send(connection: Connection, { key, query = {}, headers = "", ...request }: S3Call): Promise<Response> {
    const { time, scope, key: signingKey } = this.#signerOfNow();
    const path = key === "" ? "/bench" : `/bench/${key}`;
    const words = Object.entries(query)
      .map(([name, value]) => `${name}=${encodeURIComponent(value)}`)
      .join("&");
    const signed = `host:${this.#host}\nx-amz-content-sha256:${payload}\nx-amz-date:${time}\n`;
    const digest = hash("sha256", `${request.method}\n${path}\n${words}\n${signed}\n${signedHeaders}\n${payload}`);
    const signature = createHmac("sha256", signingKey)
      .update(`AWS4-HMAC-SHA256\n${time}\n${scope}\n${digest}`)
      .digest("hex");
    const authorization = `AWS4-HMAC-SHA256 Credential=${this.#service.accessKeyId}/${scope}, SignedHeaders=${signedHeaders}, Signature=${signature}`;
    return connection.send({
      ...request,
      target: words === "" ? path : `${path}?${words}`,
      headers: `${headers}x-amz-content-sha256: ${payload}\r\nx-amz-date: ${time}\r\nAuthorization: ${authorization}\r\n`,
    });
  }

  #signerOfNow() {
    const second = Math.floor(Date.now() / 1000);
    if (this.#signer?.second === second) return this.#signer;
    const time = new Date(second * 1000).toISOString().replace(/[-:]|\.\d+/g, "");
    const scope = `${time.slice(0, 8)}/us-east-1/s3/aws4_request`;
    let key = Buffer.from(`AWS4${this.#service.secretAccessKey}`);
    for (const step of scope.split("/")) key = createHmac("sha256", key).update(step).digest();
    return (this.#signer = { second, time, scope, key });
  }
}

/** A small S3 client for tests. It implements signing itself, so that tests can make it send invalid requests. */
import { createHmac, hash } from "node:crypto";
import { request as httpRequest, type IncomingHttpHeaders } from "node:http";
import { buffer } from "node:stream/consumers";
import type { AppPasswordRequest } from "../auth/app-passwords.ts";
import type { HttpGateway } from "./http-gateway.ts";

export interface S3Answer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly bytes: Buffer;
  readonly text: string;
  /** The status, followed by any error code, such as "200" or "404 NoSuchKey". */
  readonly outcome: string;
  /** Returns the raw content of each element with this name. */
  all(name: string): string[];
}

export interface S3Call {
  /** The headers to sign and send, by their lower-case names. */
  readonly headers?: Readonly<Record<string, string>>;
  /** Headers that are added or replaced after signing. */
  readonly unsignedHeaders?: Readonly<Record<string, string>>;
  readonly body?: string | Uint8Array;
  /** Sends the body in signed chunks of this length, with the trailer "name:value" if there is one. */
  readonly chunks?: { readonly lengthBytes: number; readonly trailer?: string };
  /** Changes the body after it has been signed. */
  readonly tamper?: (sent: Buffer) => Buffer;
  readonly atMs?: number;
}

export interface S3Credentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
}

const sha256 = (data: string | Uint8Array): string => hash("sha256", data);
const encode = (text: string): string =>
  encodeURIComponent(text).replace(/[!'()*]/g, (one) => `%${one.charCodeAt(0).toString(16).toUpperCase()}`);

/** Sends S3 requests. A target has the form "/bucket/key?query", is already percent-encoded, and is sent unchanged. */
export class S3Client {
  readonly origin: string;
  readonly key: S3Credentials;

  constructor(origin: string, key: S3Credentials) {
    this.origin = origin;
    this.key = key;
  }

  /** Sends a request with Signature V4 in its header. */
  send(method: string, target: string, call: S3Call = {}): Promise<S3Answer> {
    const { chunks } = call;
    const signer = this.signerAt(call.atMs);
    const body = Buffer.from(call.body ?? "");
    const streaming = `STREAMING-AWS4-HMAC-SHA256-PAYLOAD${chunks?.trailer === undefined ? "" : "-TRAILER"}`;
    const headers = {
      host: new URL(this.origin).host,
      "x-amz-date": signer.time,
      "x-amz-content-sha256": chunks === undefined ? sha256(body) : streaming,
      ...(chunks === undefined ? {} : { "x-amz-decoded-content-length": String(body.length) }),
      ...(chunks?.trailer === undefined ? {} : { "x-amz-trailer": chunks.trailer.replace(/:.*/, "") }),
      ...call.headers,
    };
    const signature = signer.next("", sha256(canonicalOf(method, target, headers, headers["x-amz-content-sha256"])));
    const names = Object.keys(headers).sort().join(";");
    const authorization = `AWS4-HMAC-SHA256 Credential=${signer.credential}, SignedHeaders=${names}, Signature=${signature}`;
    const sent = chunks === undefined ? body : framed(body, chunks, (kind, text) => signer.next(kind, text), signature);
    const all = { ...headers, authorization, ...call.unsignedHeaders };
    return this.sendUnsigned(method, target, { headers: all, body: call.tamper?.(sent) ?? sent });
  }

  /** Returns the target with Signature V4 in its query. */
  presign(method: string, target: string, { expiresS = 60, atMs = Date.now() } = {}): string {
    const signer = this.signerAt(atMs);
    const query = `X-Amz-Algorithm=AWS4-HMAC-SHA256&X-Amz-Credential=${encode(signer.credential)}&X-Amz-Date=${signer.time}&X-Amz-Expires=${expiresS}&X-Amz-SignedHeaders=host`;
    const unsigned = `${target}${target.includes("?") ? "&" : "?"}${query}`;
    const canonical = canonicalOf(method, unsigned, { host: new URL(this.origin).host }, "UNSIGNED-PAYLOAD");
    return `${unsigned}&X-Amz-Signature=${signer.next("", sha256(canonical))}`;
  }

  /** Uploads a small file with a signed form that has these fields. */
  postForm(bucket: string, ownFields: Readonly<Record<string, string>>): Promise<S3Answer> {
    const { credential, time, sign } = this.signerAt();
    const fields = {
      ...ownFields,
      "x-amz-algorithm": "AWS4-HMAC-SHA256",
      "x-amz-credential": credential,
      "x-amz-date": time,
    };
    const conditions = Object.entries({ bucket, ...fields }).map(([name, value]) => ({ [name]: value }));
    const policy = Buffer.from(JSON.stringify({ expiration: "2099-01-01T00:00:00Z", conditions })).toString("base64");
    const parts = Object.entries({ ...fields, policy, "x-amz-signature": sign(policy), file: "content" }).map(
      ([name, value]) => `--edge\r\nContent-Disposition: form-data; name="${name}"; filename="a"\r\n\r\n${value}\r\n`,
    );
    const headers = { "content-type": "multipart/form-data; boundary=edge" };
    return this.sendUnsigned("POST", `/${bucket}`, { headers, body: `${parts.join("")}--edge--\r\n` });
  }

  /** Sends a request without signing it. */
  sendUnsigned(method: string, target: string, call: Pick<S3Call, "headers" | "body"> = {}): Promise<S3Answer> {
    const body = Buffer.from(call.body ?? "");
    const isStreamed = call.headers?.["transfer-encoding"] !== undefined;
    const headers = { ...(isStreamed ? {} : { "content-length": body.length }), ...call.headers };
    return new Promise((resolve, reject) => {
      const sent = httpRequest(this.origin, { method, path: target, headers }, (response) => {
        buffer(response).then((bytes) => resolve(answerOf(response.statusCode ?? 0, response.headers, bytes)), reject);
      });
      sent.on("error", reject).end(body);
    });
  }

  /**
   * Returns the signing functions for a given time. `sign` signs any text, and `next` signs the hash of a request, a
   * chunk or a trailer.
   */
  signerAt(atMs = Date.now()) {
    const time = new Date(atMs).toISOString().replace(/[-:]|\.\d+/g, "");
    const scope = `${time.slice(0, 8)}/eu-west-9/s3/aws4_request`;
    let key: Uint8Array = Buffer.from(`AWS4${this.key.secretAccessKey}`);
    for (const step of scope.split("/")) key = createHmac("sha256", key).update(step).digest();
    const sign = (text: string): string => createHmac("sha256", key).update(text).digest("hex");
    const next = (kind: string, text: string): string => sign(`AWS4-HMAC-SHA256${kind}\n${time}\n${scope}\n${text}`);
    return { time, credential: `${this.key.accessKeyId}/${scope}`, sign, next };
  }
}

/** Creates an S3 key for the signed-in account, and a client that uses it. */
export async function connectS3(
  { gateway, caller, scope }: HttpGateway,
  origin: string,
  limits: Partial<AppPasswordRequest> & { readonly mayLockObjects?: boolean } = {},
): Promise<S3Client> {
  const request = { name: "test", isReadOnly: false, folderId: 0n, lifetimeMs: 0n, ...limits };
  return new S3Client(origin, await gateway.s3Keys.create(caller, request, scope()));
}

/** Returns a bucket policy that lets anyone download and list the keys with a prefix. */
export function publicPolicy(bucket: string, prefix = ""): string {
  const [everyone, arn] = [{ Effect: "Allow", Principal: "*" }, `arn:aws:s3:::${bucket}`];
  const Statement = [
    { ...everyone, Action: "s3:GetObject", Resource: `${arn}/${prefix}*` },
    { ...everyone, Action: "s3:ListBucket", Resource: arn, Condition: { StringEquals: { "s3:prefix": prefix } } },
  ];
  return JSON.stringify({ Version: "2012-10-17", Statement });
}

function canonicalOf(method: string, target: string, headers: Record<string, string>, payload: string): Buffer {
  const [path = "", query = ""] = target.split("?");
  const pairs = [...new URLSearchParams(query)].sort(([a], [b]) => (a < b ? -1 : 1));
  const names = Object.keys(headers).sort();
  const lines = [
    method,
    path,
    pairs.map((pair) => pair.map(encode).join("=")).join("&"),
    ...names.map((name) => `${name}:${headers[name]?.replace(/ +/g, " ")}`),
    "",
    names.join(";"),
    payload,
  ];
  return Buffer.from(lines.join("\n"), "latin1");
}

function framed(
  body: Buffer,
  { lengthBytes, trailer }: NonNullable<S3Call["chunks"]>,
  sign: (kind: string, text: string) => string,
  seed: string,
): Buffer {
  const pieces: (string | Buffer)[] = [];
  let signature = seed;
  for (let at = 0, isLast = false; !isLast; at += lengthBytes) {
    const data = body.subarray(at, at + lengthBytes);
    isLast = data.length === 0;
    signature = sign("-PAYLOAD", `${signature}\n${sha256("")}\n${sha256(data)}`);
    pieces.push(`${data.length.toString(16)};chunk-signature=${signature}\r\n`, data, isLast ? "" : "\r\n");
  }
  if (trailer !== undefined)
    pieces.push(
      `${trailer}\r\nx-amz-trailer-signature:${sign("-TRAILER", `${signature}\n${sha256(`${trailer}\n`)}`)}\r\n`,
    );
  return Buffer.concat([...pieces, "\r\n"].map((piece) => Buffer.from(piece)));
}

function answerOf(status: number, headers: IncomingHttpHeaders, bytes: Buffer): S3Answer {
  const text = bytes.toString();
  const all = (name: string): string[] =>
    Array.from(text.matchAll(new RegExp(`<${name}>(.*?)</${name}>`, "gs")), (match) => match[1] ?? "");
  return { status, headers, bytes, text, all, outcome: [status, ...(status < 300 ? [] : all("Code"))].join(" ") };
}

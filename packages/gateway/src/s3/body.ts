/**
 * Reads the body of a request. It removes the `aws-chunked` framing, and verifies the signature, length and checksums.
 */
import { createHash } from "node:crypto";
import { concatBytes, must, plainBytes } from "@holdfast/base";
import { requireSha256, sha256Of } from "../fs/incoming-bytes.ts";
import { bodyOf, pieceOverheadBytes, readBody } from "../http/exchange.ts";
import { AwsChunkedDecoder } from "./aws-chunked.ts";
import {
  algorithmByHeader,
  checksumHeaderOf,
  checksumOf,
  createHasher,
  parseAlgorithm,
  type Checksum,
  type ChecksumAlgorithm,
} from "./checksums.ts";
import { notImplemented, S3Error } from "./errors.ts";
import type { S3Headers } from "./headers.ts";
import type { S3Request } from "./request.ts";
import { unsignedPayload, type Payload } from "./signature.ts";

export interface Digests {
  /** The MD5 in hex. */
  readonly md5: string;
  /** Undefined if the client named no algorithm. */
  readonly checksum: Checksum | undefined;
}

/** A body that is verified while it is read. It can be used as a `FileBody`. */
export interface VerifiedBody {
  /**
   * The data. If a check fails, the iterator throws instead of ending, so a reader that reaches the end may store the
   * data.
   */
  readonly source: AsyncIterable<Uint8Array>;
  readonly lengthBytes: number | undefined;
  /**
   * The SHA-256 that the client signed. `source` does not verify it. Pass it to the `FileSystem`, which has to hash the
   * data anyway.
   */
  readonly sha256: Uint8Array | undefined;
  /** Call this only after `source` has ended. */
  readonly digests: () => Digests;
}

export interface BodyOptions {
  /** The checksum to compute if the request names none. */
  readonly algorithm?: ChecksumAlgorithm | undefined;
  /** Set this if the `x-amz-checksum-*` headers do not describe the body, as in CompleteMultipartUpload. */
  readonly ignoresChecksums?: boolean;
}

/** A body up to this size is read in one piece, which is cheaper than a stream. */
const shortBodyBytesMax = 64 * 1024;

/**
 * Opens the body. "100 Continue" is sent on the first read. Throws InvalidArgument, InvalidDigest or InvalidRequest.
 * Reading the body can also throw BadDigest, IncompleteBody, InvalidAccessKeyId, MalformedTrailerError or
 * SignatureDoesNotMatch.
 */
export function openBody(request: S3Request, options: BodyOptions = {}): VerifiedBody {
  const { headers, payload, checkCallerAgain } = request;
  const decoder = decoderOf(payload);
  const lengthBytes = lengthOf(headers, decoder === undefined ? "content-length" : "x-amz-decoded-content-length");
  const isShort = Number(headers["content-length"]) <= shortBodyBytesMax;
  const open = async () => (isShort ? [must(await readBody(request, Infinity), "no limit")] : bodyOf(request));
  const isPresigned = request.address.query.has("X-Amz-Signature");
  const verified = verify(open, { headers, decoder, lengthBytes, isPresigned, checkCallerAgain, ...options });
  const isHashed = decoder === undefined && payload.contentSha256 !== unsignedPayload;
  return { ...verified, sha256: isHashed ? plainBytes(Buffer.from(payload.contentSha256, "hex")) : undefined };
}

/**
 * Verifies a file that comes from an upload form or is being copied, as `openBody` verifies a body. `headers` contain
 * the expected checksums.
 */
export function verifiedFile(
  file: AsyncIterable<Uint8Array>,
  headers: S3Headers,
  { checkCallerAgain }: S3Request,
): VerifiedBody {
  return { ...verify(async () => file, { headers, checkCallerAgain }), sha256: undefined };
}

/**
 * Reads a whole body into memory and verifies it, including its SHA-256. Throws `MaxMessageLengthExceeded`,
 * `checksumMismatch` or any error of `openBody`.
 */
export async function readWholeBody(request: S3Request, bytesMax: number, options?: BodyOptions): Promise<Uint8Array> {
  const { source, lengthBytes = 0, sha256 } = openBody(request, options);
  const requireShort = (sizeBytes: number): void => {
    if (sizeBytes > bytesMax)
      throw new S3Error("MaxMessageLengthExceeded", `The body has more than ${bytesMax} bytes. Nothing was changed.`);
  };
  requireShort(lengthBytes);
  const pieces: Uint8Array[] = [];
  let sizeBytes = 0;
  for await (const piece of source) {
    sizeBytes += piece.length;
    requireShort(sizeBytes);
    pieces.push(piece);
    request.usage.setBuffered(sizeBytes + pieces.length * pieceOverheadBytes);
  }
  request.usage.setBuffered(0);
  const whole = concatBytes(pieces);
  if (sha256 !== undefined) requireSha256(sha256, sha256Of(whole));
  return whole;
}

/**
 * Returns a decoder if the body uses `aws-chunked` framing. `Content-Encoding` cannot be used to detect that, because
 * restic and mc send framed bodies without this header.
 */
function decoderOf({ contentSha256, chain }: Payload): AwsChunkedDecoder | undefined {
  if (contentSha256 === unsignedPayload || /^[\da-f]{64}$/i.test(contentSha256)) return undefined;
  if (contentSha256 === "STREAMING-UNSIGNED-PAYLOAD-TRAILER") return new AwsChunkedDecoder(undefined);
  if (chain !== undefined && /^STREAMING-AWS4-HMAC-SHA256-PAYLOAD(-TRAILER)?$/.test(contentSha256))
    return new AwsChunkedDecoder(chain);
  if (contentSha256.startsWith("STREAMING-")) throw notImplemented(contentSha256);
  const message = `x-amz-content-sha256 must be a SHA-256 in hex, ${unsignedPayload} or STREAMING-.... Nothing was stored.`;
  throw new S3Error("InvalidArgument", message);
}

function lengthOf(headers: S3Headers, name: string): number | undefined {
  const text = headers[name];
  if (text === undefined) return undefined;
  if (/^\d{1,15}$/.test(text)) return Number(text);
  throw new S3Error("InvalidArgument", `${name} must be a number of bytes. Nothing was stored.`);
}

interface Expectations extends BodyOptions {
  readonly headers: S3Headers;
  readonly decoder?: AwsChunkedDecoder | undefined;
  readonly lengthBytes?: number | undefined;
  readonly isPresigned?: boolean;
  readonly checkCallerAgain: S3Request["checkCallerAgain"];
}

function verify(
  open: () => Promise<AsyncIterable<Uint8Array> | Iterable<Uint8Array>>,
  expected: Expectations,
): Omit<VerifiedBody, "sha256"> {
  const { headers, decoder, lengthBytes } = expected;
  const statedMd5 = statedMd5Of(headers);
  const stated = expected.ignoresChecksums === true ? undefined : statedChecksumOf(headers);
  const algorithm = stated?.algorithm ?? expected.algorithm;
  let digests: Digests | undefined;
  async function* read(): AsyncGenerator<Uint8Array> {
    const md5Hash = createHash("md5");
    const hasher = algorithm === undefined ? undefined : await createHasher(algorithm);
    let sizeBytes = 0;
    for await (const piece of await open()) {
      for (const data of decoder?.push(piece) ?? [piece]) {
        sizeBytes += data.length;
        if (sizeBytes > (lengthBytes ?? Infinity)) throw wrongLength();
        md5Hash.update(data);
        hasher?.update(data);
        yield data;
      }
    }
    const trailers = decoder?.end();
    if (lengthBytes !== undefined && sizeBytes !== lengthBytes) throw wrongLength();
    const md5 = md5Hash.digest("hex");
    if (statedMd5 !== undefined && md5 !== statedMd5) throw badDigest("Content-MD5");
    const checksum = algorithm && hasher && { algorithm, value: hasher.digest() };
    for (const value of stated === undefined ? [] : valuesOf(stated, trailers)) {
      if (checksum === undefined || value === checksum.value) continue;
      // Accept the checksum of an empty body for a presigned upload, because the JavaScript SDK puts that checksum in
      // every URL that it presigns.
      const isOfEmptyBody = value === (await checksumOf(checksum.algorithm, new Uint8Array()));
      if (expected.isPresigned !== true || !isOfEmptyBody) throw badDigest(checksum.algorithm);
    }
    // Check the S3 key again, because a client could delay sending the body until after the key has been revoked.
    await expected.checkCallerAgain();
    digests = { md5, checksum };
  }
  return { source: read(), lengthBytes, digests: () => must(digests, "the body was read to its end") };
}

function statedMd5Of(headers: S3Headers): string | undefined {
  const text = headers["content-md5"];
  if (text === undefined) return undefined;
  if (/^[A-Za-z\d+/]{22}==$/.test(text)) return Buffer.from(text, "base64").toString("hex");
  throw new S3Error("InvalidDigest", "Content-MD5 must be 16 bytes in base64. Nothing was stored.");
}

/** The checksum that a request names. */
export interface StatedChecksum {
  readonly algorithm: ChecksumAlgorithm;
  /** The value from the header; undefined if it comes in the trailer or is not stated. */
  readonly value?: string | undefined;
  readonly isInTrailer?: boolean;
}

/** Returns the checksum that the headers name, if any. Errors: InvalidRequest (an unknown algorithm, or several). */
export function statedChecksumOf(headers: S3Headers): StatedChecksum | undefined {
  const found: StatedChecksum[] = [];
  for (const [name, algorithm] of algorithmByHeader)
    if (headers[name] !== undefined) found.push({ algorithm, value: headers[name] });
  const trailer = headers["x-amz-trailer"];
  const announced = trailer === undefined ? undefined : parseAlgorithm(trailer.replace(/^x-amz-checksum-/i, ""));
  // Ignore an announced trailer if a header has the same checksum, because the Java SDK announces a trailer even then.
  if (announced !== undefined && announced !== found[0]?.algorithm)
    found.push({ algorithm: announced, isInTrailer: true });
  if (found.length > 1)
    throw new S3Error("InvalidRequest", "A request can have only one checksum. Nothing was stored.");
  const named = headers["x-amz-sdk-checksum-algorithm"] ?? headers["x-amz-checksum-algorithm"];
  return found[0] ?? (named === undefined ? undefined : { algorithm: parseAlgorithm(named) });
}

/** Returns the values that the header and the trailer state for the checksum. */
function valuesOf(stated: StatedChecksum, trailers: ReadonlyMap<string, string> | undefined): string[] {
  const values = [stated.value, trailers?.get(checksumHeaderOf(stated.algorithm))].filter(
    (value) => value !== undefined,
  );
  if (values.length > 0 || stated.isInTrailer !== true) return values;
  throw new S3Error("MalformedTrailerError", "The trailer that x-amz-trailer names is missing. Nothing was stored.");
}

function wrongLength(): S3Error {
  return new S3Error("IncompleteBody", "The body does not have the length that its headers state. Nothing was stored.");
}

function badDigest(what: string): S3Error {
  return new S3Error("BadDigest", `The uploaded data does not match its ${what}. Nothing was stored.`);
}

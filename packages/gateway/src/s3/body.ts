/**
 * Reads the body of a request. It removes the `aws-chunked` framing, and verifies the signature, length and checksums.
 */
import { assert, concatBytes, must, plainBytes, toHex } from "@holdfast/base";
import { StreamHash, type StartHash } from "@holdfast/runtime/hashes";
import { requireSha256, sha256Of } from "../fs/limits/incoming-bytes.ts";
import { bodyOf, pieceOverheadBytes, readBody } from "../http/exchange.ts";
import { AwsChunkedDecoder } from "./aws-chunked.ts";
import {
  algorithmByHeader,
  checksumHeaderOf,
  checksumOf,
  hashAlgorithms,
  parseAlgorithm,
  type Checksum,
  type ChecksumAlgorithm,
} from "./checksums.ts";
import { invalidArgument, notImplemented, S3Error } from "./errors.ts";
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
   * The data. If a check fails, the iterator throws instead of ending. Only the checks that need the SHA-256 of the
   * whole body are left to the reader, because the `FileSystem` has to hash the data anyway.
   */
  readonly source: AsyncIterable<Uint8Array>;
  readonly lengthBytes: number | undefined;
  /** The SHA-256 that the client signed. The reader must verify it. */
  readonly sha256: Uint8Array | undefined;
  /** Whether `digests` needs the SHA-256 of the data. */
  readonly needsSha256: boolean;
  /** Call this after `source` has ended and before the data is stored. Errors: BadDigest. */
  readonly digests: (sha256: Uint8Array) => Digests;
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
  const { startHash } = request.gateway;
  const decoder = decoderOf(payload, startHash);
  const lengthBytes = lengthOf(headers, decoder === undefined ? "content-length" : "x-amz-decoded-content-length");
  const isShort = Number(headers["content-length"]) <= shortBodyBytesMax;
  const open = async () => {
    if (!isShort) return bodyOf(request, decoder);
    const whole = must(await readBody(request, Infinity), "no limit");
    return decoder?.push(whole) ?? [whole];
  };
  const isPresigned = request.address.query.has("X-Amz-Signature");
  const verified = verify(open, {
    headers,
    decoder,
    lengthBytes,
    isPresigned,
    checkCallerAgain,
    startHash,
    ...options,
  });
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
  { checkCallerAgain, gateway: { startHash } }: S3Request,
): VerifiedBody {
  return { ...verify(async () => file, { headers, checkCallerAgain, startHash }), sha256: undefined };
}

/**
 * Reads a whole body into memory and verifies it, including its SHA-256. Throws `MaxMessageLengthExceeded`,
 * `checksumMismatch` or any error of `openBody`.
 */
export async function readWholeBody(request: S3Request, bytesMax: number, options?: BodyOptions): Promise<Uint8Array> {
  const { source, lengthBytes = 0, sha256, digests } = openBody(request, options);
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
  const actual = sha256Of(whole);
  requireSha256(sha256, actual);
  digests(actual);
  return whole;
}

/**
 * Returns a decoder if the body uses `aws-chunked` framing. `Content-Encoding` cannot be used to detect that, because
 * restic and mc send framed bodies without this header.
 */
function decoderOf({ contentSha256, chain }: Payload, startHash: StartHash): AwsChunkedDecoder | undefined {
  if (contentSha256 === unsignedPayload || /^[\da-f]{64}$/i.test(contentSha256)) return undefined;
  if (contentSha256 === "STREAMING-UNSIGNED-PAYLOAD-TRAILER") return new AwsChunkedDecoder(undefined, startHash);
  if (chain !== undefined && /^STREAMING-AWS4-HMAC-SHA256-PAYLOAD(-TRAILER)?$/.test(contentSha256))
    return new AwsChunkedDecoder(chain, startHash);
  if (contentSha256.startsWith("STREAMING-")) throw notImplemented(contentSha256);
  const message = `x-amz-content-sha256 must be a SHA-256 in hex, ${unsignedPayload} or STREAMING-.... Nothing was stored.`;
  throw invalidArgument("x-amz-content-sha256", contentSha256, message);
}

function lengthOf(headers: S3Headers, name: string): number | undefined {
  const text = headers[name];
  if (text === undefined) return undefined;
  if (/^\d{1,15}$/.test(text)) return Number(text);
  throw invalidArgument(name, text, `${name} must be a number of bytes. Nothing was stored.`);
}

interface Expectations extends BodyOptions {
  readonly headers: S3Headers;
  readonly decoder?: AwsChunkedDecoder | undefined;
  readonly lengthBytes?: number | undefined;
  readonly isPresigned?: boolean;
  readonly checkCallerAgain: S3Request["checkCallerAgain"];
  readonly startHash: StartHash;
}

function verify(
  open: () => Promise<AsyncIterable<Uint8Array> | Iterable<Uint8Array>>,
  expected: Expectations,
): Omit<VerifiedBody, "sha256"> {
  const { headers, decoder, lengthBytes, startHash } = expected;
  const statedMd5 = statedMd5Of(headers);
  const stated = expected.ignoresChecksums === true ? undefined : statedChecksumOf(headers);
  const algorithm = stated?.algorithm ?? expected.algorithm;
  const needsSha256 = algorithm === "SHA256";
  let digestsFor: VerifiedBody["digests"] | undefined;
  /** Compares the digests with the stated ones. The SHA-256 is compared later, by the function that is returned. */
  async function checkDigests(
    md5Digest: Uint8Array,
    extra: Uint8Array | undefined,
    trailers: ReadonlyMap<string, string> | undefined,
  ): Promise<VerifiedBody["digests"]> {
    const md5 = toHex(md5Digest);
    if (statedMd5 !== undefined && md5 !== statedMd5)
      throw badDigest("Content-MD5", expected.headers["content-md5"], Buffer.from(md5Digest).toString("base64"));
    const values = stated === undefined ? [] : await requiredValuesOf(stated, trailers, expected);
    const digestsWith = (digest: Uint8Array): Digests => ({
      md5,
      checksum: algorithm && verifiedChecksum(algorithm, digest, values),
    });
    const digests = needsSha256 ? undefined : digestsWith(extra ?? md5Digest);
    return (sha256) => digests ?? digestsWith(sha256);
  }
  async function* read(): AsyncGenerator<Uint8Array> {
    // The MD5 and the SHA-256 are computed anyway, so only the other algorithms need a hash of their own.
    const isExtra = algorithm !== undefined && algorithm !== "MD5" && !needsSha256;
    const md5Hash = new StreamHash(startHash("md5"));
    const extraHash = isExtra ? new StreamHash(startHash(hashAlgorithms[algorithm])) : undefined;
    const hashes = [md5Hash, extraHash, decoder?.hash].filter((hash) => hash !== undefined);
    try {
      let sizeBytes = 0;
      for await (const data of await open()) {
        sizeBytes += data.length;
        if (sizeBytes > (lengthBytes ?? Infinity)) throw wrongLength();
        md5Hash.add(data);
        extraHash?.add(data);
        yield data;
        for (const hash of hashes) if (hash.isBehind) await hash.catchUp();
      }
      const [trailers, md5Digest, extra] = await Promise.all([decoder?.end(), md5Hash.digest(), extraHash?.digest()]);
      if (lengthBytes !== undefined && sizeBytes !== lengthBytes) throw wrongLength();
      const verified = await checkDigests(md5Digest, extra, trailers);
      // Check the S3 key again, because a client could delay sending the body until after the key has been revoked.
      await expected.checkCallerAgain();
      digestsFor = verified;
    } finally {
      for (const hash of hashes) hash.close();
    }
  }
  const digests = (sha256: Uint8Array) => must(digestsFor, "the body was read to its end")(sha256);
  return { source: read(), lengthBytes, needsSha256, digests };
}

/** Returns the stated values that the body's checksum must equal. Errors: MalformedTrailerError. */
async function requiredValuesOf(
  stated: StatedChecksum,
  trailers: ReadonlyMap<string, string> | undefined,
  { isPresigned = false }: Expectations,
): Promise<readonly string[]> {
  const values = valuesOf(stated, trailers);
  if (!isPresigned) return values;
  // Accept the checksum of an empty body for a presigned upload, because the JavaScript SDK puts that checksum in every
  // URL that it presigns.
  const ofEmptyBody = await checksumOf(stated.algorithm, new Uint8Array());
  return values.filter((value) => value !== ofEmptyBody);
}

/** Converts a digest to a checksum. Throws BadDigest if any of the stated values differs from it. */
function verifiedChecksum(algorithm: ChecksumAlgorithm, digest: Uint8Array, values: readonly string[]): Checksum {
  assert(digest.length > 0, "the checksum was computed");
  const value = Buffer.from(digest).toString("base64");
  const wrong = values.find((stated) => stated !== value);
  if (wrong !== undefined) throw badDigest(algorithm, wrong, value);
  return { algorithm, value };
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

function badDigest(what: string, stated: string | undefined, actual: string): S3Error {
  const fields = { ExpectedDigest: stated, CalculatedDigest: actual };
  return new S3Error("BadDigest", `The uploaded data does not match its ${what}. Nothing was stored.`, fields);
}

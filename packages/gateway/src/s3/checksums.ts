/** Computes the ten kinds of checksum that S3 supports. Source: Amazon S3 User Guide, "Checking object integrity". */
import { must } from "@holdfast/base";
import { digestsOf, startLocalHash, type HashAlgorithm, type StartHash } from "@holdfast/runtime/hashes";
import { S3Error } from "./errors.ts";

/** The CRC polynomials, in reflected bit order. */
const polynomials = { CRC32: 0xedb88320n, CRC32C: 0x82f63b78n, CRC64NVME: 0x9a6c9329ac4bc9b5n };

/** Maps S3's names of the algorithms to the names that `StartHash` takes. */
export const hashAlgorithms = {
  CRC32: "crc32",
  CRC32C: "crc32c",
  CRC64NVME: "crc64nvme",
  SHA1: "sha1",
  SHA256: "sha256",
  SHA512: "sha512",
  MD5: "md5",
  XXHASH64: "xxhash64",
  XXHASH3: "xxhash3",
  XXHASH128: "xxhash128",
} as const satisfies Record<string, HashAlgorithm>;

/** The name of an algorithm, as it appears in the `x-amz-checksum-algorithm` header. */
export type ChecksumAlgorithm = keyof typeof hashAlgorithms;

export interface Checksum {
  readonly algorithm: ChecksumAlgorithm;
  /** In base64. */
  readonly value: string;
}

/** Maps the name of each checksum header to its algorithm. */
export const algorithmByHeader: ReadonlyMap<string, ChecksumAlgorithm> = new Map(
  (Object.keys(hashAlgorithms) as ChecksumAlgorithm[]).map((algorithm) => [checksumHeaderOf(algorithm), algorithm]),
);

/** Returns the header of an algorithm, such as "x-amz-checksum-crc32". */
export function checksumHeaderOf(algorithm: string): string {
  return `x-amz-checksum-${algorithm.toLowerCase()}`;
}

/** Parses the name of an algorithm, ignoring case. Errors: InvalidRequest. */
export function parseAlgorithm(name: string): ChecksumAlgorithm {
  const algorithm = algorithmByHeader.get(checksumHeaderOf(name));
  if (algorithm !== undefined) return algorithm;
  throw new S3Error("InvalidRequest", `"${name}" is not an S3 checksum algorithm. Nothing was stored.`);
}

/** Returns the checksum of a small byte array in base64. */
export async function checksumOf(algorithm: ChecksumAlgorithm, bytes: Uint8Array): Promise<string> {
  return (await checksumOfStream(startLocalHash, algorithm, [bytes])).value;
}

/** Computes the checksum of stored content. */
export async function checksumOfStream(
  startHash: StartHash,
  algorithm: ChecksumAlgorithm,
  source: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
): Promise<Checksum> {
  const [digest] = await digestsOf([startHash(hashAlgorithms[algorithm])], source);
  return { algorithm, value: Buffer.from(must(digest, "each hash has a digest")).toString("base64") };
}

/** Computes a COMPOSITE checksum: the checksum of the parts' checksums, followed by "-" and the number of parts. */
export async function compositeChecksum(algorithm: ChecksumAlgorithm, values: readonly string[]): Promise<string> {
  const joined = Buffer.concat(values.map((value) => Buffer.from(value, "base64")));
  return `${await checksumOf(algorithm, joined)}-${values.length}`;
}

/** Whether an algorithm is a CRC, which `combineCrcs` can combine. */
export function isCrc(algorithm: string): algorithm is keyof typeof polynomials {
  return Object.hasOwn(polynomials, algorithm);
}

/** The number of bits in the largest safe integer, and therefore in the length of a part. */
const lengthBitsMax = 53;
/**
 * Computes a FULL_OBJECT checksum from the CRCs of the parts, without reading their bytes. Source: zlib's
 * `crc32_combine`.
 */
export function combineCrcs(
  algorithm: keyof typeof polynomials,
  parts: Iterable<{ readonly value: string; readonly lengthBytes: number }>,
): string {
  const bitCount = algorithm === "CRC64NVME" ? 64 : 32;
  // The numbers are polynomials over GF(2) in reflected bit order, so the highest bit stands for 1.
  const one = 1n << BigInt(bitCount - 1);
  const multiply = (factor: bigint, other: bigint): bigint => {
    let product = 0n;
    for (let bit = one, shifted = other; bit !== 0n; bit >>= 1n) {
      if ((factor & bit) !== 0n) product ^= shifted;
      shifted = (shifted & 1n) === 0n ? shifted >> 1n : (shifted >> 1n) ^ polynomials[algorithm];
    }
    return product;
  };
  // Appending n bytes to the data multiplies its CRC by x^(8n). `squares` holds this factor for each n that is a power
  // of two.
  const squares: bigint[] = [];
  for (let square = one >> 8n; squares.length < lengthBitsMax; square = multiply(square, square)) squares.push(square);
  const factorOf = (lengthBytes: number): bigint =>
    squares.filter((_, power) => Math.floor(lengthBytes / 2 ** power) % 2 === 1).reduce(multiply, one);
  let combined = 0n;
  let last = { lengthBytes: 0, factor: one };
  for (const { value, lengthBytes } of parts) {
    if (lengthBytes !== last.lengthBytes) last = { lengthBytes, factor: factorOf(lengthBytes) };
    combined = multiply(last.factor, combined) ^ BigInt(`0x${Buffer.from(value, "base64").toString("hex")}`);
  }
  return base64Of(combined, bitCount);
}

function base64Of(crc: bigint, bitCount: number): string {
  return Buffer.from(crc.toString(16).padStart(bitCount / 4, "0"), "hex").toString("base64");
}

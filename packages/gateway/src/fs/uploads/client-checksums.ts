import { fromHex, HoldfastError, must, toHex } from "@holdfast/base";
import { digestsOf, StreamHash, type HashAlgorithm, type StartHash } from "@holdfast/runtime/hashes";
import type { FileBytes } from "../ports.ts";
import type { FileBody } from "../write/file-commit.ts";

/** Maps the names that clients use for the supported checksum algorithms to the algorithms. */
export const checksumAlgorithms: ReadonlyMap<string, HashAlgorithm> = new Map([
  ["SHA1", "sha1"],
  ["MD5", "md5"],
  ["SHA256", "sha256"],
  ["SHA3-256", "sha3-256"],
]);

/**
 * Normalises a checksum list such as "SHA1:2fd4 ADLER32:11e6", keeping only the algorithms that can be verified.
 * Each algorithm appears once, with its name in upper case and its value in lower case. Returns undefined if the list
 * has no supported algorithm.
 */
export function verifiableChecksums(stated: string | undefined): string | undefined {
  return [...parse(stated)].map(([name, value]) => `${name}:${value}`).join(" ") || undefined;
}

/**
 * Returns a body that cannot be stored unless it has the stated checksums. A SHA-256 is left to the `FileSystem`, which
 * hashes the data anyway. Storing the body then fails with checksumMismatch.
 */
export function withChecksums(startHash: StartHash, body: FileBody, stated: string): FileBody {
  const checksums = new Map(parse(stated));
  const sha256 = fromHex(checksums.get("SHA256") ?? "");
  const isDelegated = sha256?.length === 32 && body.sha256 === undefined;
  if (isDelegated) checksums.delete("SHA256");
  const source = checksums.size === 0 ? body.source : verifying(startHash, body.source, checksums);
  return { ...body, source, ...(isDelegated && { sha256 }) };
}

/** Reads stored content and compares it with the stated checksums. Errors: checksumMismatch, and those of `content`. */
export async function verifyStored(
  bytes: FileBytes,
  content: AsyncIterable<Uint8Array>,
  stated: string,
): Promise<void> {
  const checksums = parse(stated);
  requireMatch(checksums, await digestsOf(algorithmsOf(checksums).map(bytes.startHash), content));
}

/** The values of checksums in hex, by the clients' names for the algorithms. */
type Checksums = ReadonlyMap<string, string>;

async function* verifying(
  startHash: StartHash,
  source: AsyncIterable<Uint8Array>,
  checksums: Checksums,
): AsyncGenerator<Uint8Array> {
  const hashes = algorithmsOf(checksums).map((algorithm) => new StreamHash(startHash(algorithm)));
  try {
    for await (const bytes of source) {
      for (const hash of hashes) hash.add(bytes);
      yield bytes;
      for (const hash of hashes) if (hash.isBehind) await hash.catchUp();
    }
    requireMatch(checksums, await Promise.all(hashes.map((hash) => hash.digest())));
  } finally {
    for (const hash of hashes) hash.close();
  }
}

function algorithmsOf(checksums: Checksums): HashAlgorithm[] {
  return [...checksums.keys()].map((name) => must(checksumAlgorithms.get(name), "only known algorithms are parsed"));
}

function requireMatch(checksums: Checksums, digests: readonly Uint8Array[]): void {
  const [wrong] = [...checksums].find(([, value], index) => toHex(must(digests[index], "a digest")) !== value) ?? [];
  if (wrong !== undefined)
    throw new HoldfastError(
      "checksumMismatch",
      `The uploaded data does not match its ${wrong} checksum. No file was stored. Upload the file again.`,
    );
}

function parse(stated = ""): Checksums {
  const pairs = stated.split(" ").map((one) => {
    const [name = "", value = ""] = one.split(":");
    return [name.toUpperCase(), value.toLowerCase()] as const;
  });
  return new Map(pairs.filter(([name, value]) => checksumAlgorithms.has(name) && value !== ""));
}

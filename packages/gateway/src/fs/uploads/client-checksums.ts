import { createHash } from "node:crypto";
import { HoldfastError } from "@holdfast/base";

/** The algorithms that are verified, as clients and as `node:crypto` call them. */
export const checksumAlgorithms: ReadonlyMap<string, string> = new Map([
  ["SHA1", "sha1"],
  ["MD5", "md5"],
  ["SHA256", "sha256"],
  ["SHA3-256", "sha3-256"],
]);

/**
 * Of a text such as "SHA1:2fd4 ADLER32:11e6", the checksums that `verifying` knows: each algorithm once, in capitals, with
 * its value in small letters. Undefined if there is none.
 */
export function verifiableChecksums(stated: string | undefined): string | undefined {
  return [...parse(stated)].map(([name, value]) => `${name}:${value}`).join(" ") || undefined;
}

/** Passes a stream on, and fails instead of ending if it has other checksums than these. Errors: checksumMismatch. */
export async function* verifying(source: AsyncIterable<Uint8Array>, stated: string): AsyncGenerator<Uint8Array> {
  const checks = [...parse(stated)].map(([name, value]) => ({
    name,
    value,
    hash: createHash(checksumAlgorithms.get(name) ?? ""),
  }));
  for await (const bytes of source) {
    for (const { hash } of checks) hash.update(bytes);
    yield bytes;
  }
  const wrong = checks.find(({ hash, value }) => hash.digest("hex") !== value);
  if (wrong !== undefined)
    throw new HoldfastError(
      "checksumMismatch",
      `The bytes that arrived do not have the ${wrong.name} that was stated. No file was stored. Send them again.`,
    );
}

function parse(stated = ""): ReadonlyMap<string, string> {
  const pairs = stated.split(" ").map((one) => {
    const [name = "", value = ""] = one.split(":");
    return [name.toUpperCase(), value.toLowerCase()] as const;
  });
  return new Map(pairs.filter(([name, value]) => checksumAlgorithms.has(name) && value !== ""));
}

import { createHash } from "node:crypto";
import { HoldfastError, must } from "@holdfast/base";

/** Maps the clients' names of the verified algorithms to those of `node:crypto`. */
export const checksumAlgorithms: ReadonlyMap<string, string> = new Map([
  ["SHA1", "sha1"],
  ["MD5", "md5"],
  ["SHA256", "sha256"],
  ["SHA3-256", "sha3-256"],
]);

/**
 * Normalises a text such as "SHA1:2fd4 ADLER32:11e6" to the checksums that `verifying` supports: each algorithm once in
 * upper case, with its value in lower case. Returns undefined if none is supported.
 */
export function verifiableChecksums(stated: string | undefined): string | undefined {
  return [...parse(stated)].map(([name, value]) => `${name}:${value}`).join(" ") || undefined;
}

/**
 * Passes a stream through, and throws at its end if it does not have the stated checksums. Errors: checksumMismatch.
 */
export async function* verifying(source: AsyncIterable<Uint8Array>, stated: string): AsyncGenerator<Uint8Array> {
  const checks = [...parse(stated)].map(([name, value]) => ({
    name,
    value,
    hash: createHash(must(checksumAlgorithms.get(name), "only known algorithms are parsed")),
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

import { createHash } from "node:crypto";
import { HoldfastError, must } from "@holdfast/base";

/** Maps the names that clients use for the supported checksum algorithms to the names in `node:crypto`. */
export const checksumAlgorithms: ReadonlyMap<string, string> = new Map([
  ["SHA1", "sha1"],
  ["MD5", "md5"],
  ["SHA256", "sha256"],
  ["SHA3-256", "sha3-256"],
]);

/**
 * Normalises a checksum list such as "SHA1:2fd4 ADLER32:11e6", keeping only the algorithms that `verifying` supports.
 * Each algorithm appears once, with its name in upper case and its value in lower case. Returns undefined if the list
 * has no supported algorithm.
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
      `The uploaded data does not match its ${wrong.name} checksum. No file was stored. Upload the file again.`,
    );
}

function parse(stated = ""): ReadonlyMap<string, string> {
  const pairs = stated.split(" ").map((one) => {
    const [name = "", value = ""] = one.split(":");
    return [name.toUpperCase(), value.toLowerCase()] as const;
  });
  return new Map(pairs.filter(([name, value]) => checksumAlgorithms.has(name) && value !== ""));
}

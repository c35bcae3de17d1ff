import { crc32OfSmall } from "../bytes/crc32.ts";
import { encodeUtf8 } from "../bytes/utf8.ts";

/**
 * Returns a checksum of an S3 object's tags that does not depend on their order. It is 0 if there are none. Imported
 * objects store this value, so the computation must not change.
 */
export function tagsCrc32Of(tags: readonly { readonly name: string; readonly value: string }[]): number {
  const pairs = tags.map(({ name, value }) => JSON.stringify([name, value]));
  return pairs.length === 0 ? 0 : crc32OfSmall(encodeUtf8(pairs.toSorted().join()));
}

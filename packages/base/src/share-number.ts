import { crc32OfSmall } from "./bytes/crc32.ts";
import { encodeUtf8 } from "./bytes/utf8.ts";

/**
 * Derives a numeric id for a share or a link. The id is between 1 and 2^31 - 1, because Nextcloud's Android app cannot
 * read larger ids. `key` is the grantee's id, or the hash of the link's token in hex. Apps store these ids, so never
 * change the formula.
 */
export function shareNumberOf(entryId: number | bigint, key: number | bigint | string): number {
  return crc32OfSmall(encodeUtf8(`${entryId}:${key}`)) >>> 1 || 1;
}

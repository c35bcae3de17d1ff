import { indexOfBytes } from "./bytes.ts";

/** The EBML ids of the element "Info" and of its child "Title". Source: RFC 9559, 5.1.2. */
const infoId = [0x15, 0x49, 0xa9, 0x66];
const titleId = [0x7b, 0xa9];

/**
 * Returns the UTF-8 title of a Matroska video, which mediabunny does not read. Returns undefined if the title is not
 * within `head`. RFC 8794, section 4, describes how lengths are encoded.
 */
export function matroskaTitle(head: Uint8Array): Uint8Array | undefined {
  const info = indexOfBytes(head, infoId);
  const title = info < 0 ? -1 : indexOfBytes(head, titleId, info);
  const first = head[title + 2];
  if (title < 0 || first === undefined || first < 0x40) return undefined;
  // A length of up to 126 takes one byte, and a greater length takes two bytes.
  const isShort = first >= 0x80;
  const lengthBytes = isShort ? first - 0x80 : (first - 0x40) * 256 + (head[title + 3] ?? 0);
  const start = title + (isShort ? 3 : 4);
  return head.subarray(start, start + lengthBytes);
}

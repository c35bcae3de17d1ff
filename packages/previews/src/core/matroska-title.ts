/**
 * Reads the title of a Matroska video from its first bytes, in UTF-8, because mediabunny does not. Undefined if there
 * is none, or if it is further back. Source: RFC 9559, 5.1.2 "Info" and its "Title"; lengths are in RFC 8794, section
 * 4.
 */
export function matroskaTitle(head: Uint8Array): Uint8Array | undefined {
  const info = indexOf(head, [0x15, 0x49, 0xa9, 0x66], 0);
  const title = info < 0 ? -1 : indexOf(head, [0x7b, 0xa9], info);
  const first = head[title + 2];
  if (title < 0 || first === undefined || first < 0x40) return undefined;
  // The length has one byte up to 126, otherwise two.
  const isShort = first >= 0x80;
  const lengthBytes = isShort ? first - 0x80 : (first - 0x40) * 256 + (head[title + 3] ?? 0);
  const start = title + (isShort ? 3 : 4);
  return head.subarray(start, start + lengthBytes);
}

function indexOf(bytes: Uint8Array, wanted: readonly number[], from: number): number {
  return bytes.findIndex((_, at) => at >= from && wanted.every((byte, index) => bytes[at + index] === byte));
}

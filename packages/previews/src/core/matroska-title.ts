/** The EBML ids of the element "Segment", its child "Info", and that element's child "Title". Source: RFC 9559, 5.1. */
const segmentId = 0x18_53_80_67;
const infoId = 0x15_49_a9_66;
const titleId = 0x7b_a9;

/**
 * Returns the UTF-8 title of a Matroska video, which mediabunny does not read. Returns undefined if the title is not
 * within `head`.
 */
export function matroskaTitle(head: Uint8Array): Uint8Array | undefined {
  const segment = findElement(head, segmentId);
  const info = segment && findElement(segment, infoId);
  return info && findElement(info, titleId);
}

/**
 * Returns the content of the first element with the given id in a sequence of elements. Content that extends beyond
 * `elements` is cut off.
 */
function findElement(elements: Uint8Array, wantedId: number): Uint8Array | undefined {
  for (let at = 0; ;) {
    const id = readInteger(elements, at);
    const length = id && readInteger(elements, id.end);
    if (id === undefined || length === undefined) return undefined;
    at = length.end + length.value;
    // Ids are conventionally written with their marker bit.
    if (id.marker + id.value === wantedId) return elements.subarray(length.end, at);
  }
}

/**
 * Reads an integer of variable width (RFC 8794, section 4). The first bit that is set is a marker, whose position gives
 * the width in bytes. Returns undefined if the integer is invalid or incomplete.
 */
function readInteger(bytes: Uint8Array, at: number): { value: number; marker: number; end: number } | undefined {
  const first = bytes[at] ?? 0;
  const widthBytes = Math.clz32(first) - 23;
  const end = at + widthBytes;
  if (first === 0 || end > bytes.length) return undefined;
  const value = bytes.subarray(at + 1, end).reduce((sum, byte) => sum * 256 + byte, first & (0xff >> widthBytes));
  return { value, marker: 2 ** (7 * widthBytes), end };
}

import type { BytePlan } from "./byte-plan.ts";

/** The EBML ids of elements. Source: RFC 9559, 5.1. */
const segmentId = 0x18_53_80_67;
const infoId = 0x15_49_a9_66;
const titleId = 0x7b_a9;
const timestampScaleId = 0x2a_d7_b1;
const seekIds = { head: 0x11_4d_9b_74, seek: 0x4d_bb, id: 0x53_ab, position: 0x53_ac };
const cueIds = { cues: 0x1c_53_bb_6b, point: 0xbb, time: 0xb3, positions: 0xb7, track: 0xf7 };
const cuesBytesMax = 4 * 1024 * 1024;

/**
 * Returns the UTF-8 title of a Matroska video, which mediabunny does not read. Returns undefined if the title is not
 * within `head`.
 */
export function matroskaTitle(head: Uint8Array): Uint8Array | undefined {
  return findElement(findElement(findElement(head, segmentId), infoId), titleId);
}

/**
 * Returns the times of a track's key frames in seconds, as the file's index lists them. The list is empty if the file is
 * not a Matroska file or has no index.
 */
export function* readMatroskaKeyFrames(head: Uint8Array, trackNumber: number): BytePlan<number[]> {
  const segment = findElement(head, segmentId);
  const seek = [...elementsOf(findElement(segment, seekIds.head), seekIds.seek)].find(
    (one) => numberIn(one, seekIds.id) === cueIds.cues,
  );
  if (segment === undefined || seek === undefined) return [];
  const offsetBytes = segment.byteOffset - head.byteOffset + numberIn(seek, seekIds.position);
  const cues = findElement(yield { offsetBytes, lengthBytes: cuesBytesMax }, cueIds.cues);
  const tickNs = numberIn(findElement(segment, infoId), timestampScaleId) || 1e6;
  return [...elementsOf(cues, cueIds.point)]
    .filter((point) => numberIn(findElement(point, cueIds.positions), cueIds.track) === trackNumber)
    .map((point) => (numberIn(point, cueIds.time) * tickNs) / 1e9);
}

/** Returns the unsigned integer in an element, or 0 if there is no such element. */
function numberIn(elements: Uint8Array | undefined, id: number): number {
  return findElement(elements, id)?.reduce((sum, byte) => sum * 256 + byte, 0) ?? 0;
}

function findElement(elements: Uint8Array | undefined, id: number): Uint8Array | undefined {
  const [first] = elementsOf(elements, id);
  return first;
}

/** Yields the content of each element with the given id. Content that extends beyond `elements` is cut off. */
function* elementsOf(elements: Uint8Array | undefined, wantedId: number): Generator<Uint8Array> {
  if (elements === undefined) return;
  for (let at = 0; ;) {
    const id = readInteger(elements, at);
    const length = id && readInteger(elements, id.end);
    if (id === undefined || length === undefined) return;
    at = length.end + length.value;
    // Ids are conventionally written with their marker bit.
    if (id.marker + id.value === wantedId) yield elements.subarray(length.end, at);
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

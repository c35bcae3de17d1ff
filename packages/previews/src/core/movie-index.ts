import { boxesOf } from "./boxes.ts";
import type { BytePlan, ByteRange } from "./byte-plan.ts";
import { textAt, viewOf } from "./bytes.ts";

const boxesMax = 64;
const indexBytesMax = 32 * 1024 * 1024;

/** Where an MP4 or QuickTime file has its index (the box `moov`), and where its frames begin. */
interface MovieLayout {
  readonly index: ByteRange;
  /** Undefined if the frames come after the index. */
  readonly framesAtBytes: number | undefined;
}

/** Finds the index of an MP4 or QuickTime file. Returns undefined for other containers, or if there is no index. */
export function* findMovieIndex(): BytePlan<MovieLayout | undefined> {
  let framesAtBytes: number | undefined;
  for (let offsetBytes = 0, count = 0; count < boxesMax; count++) {
    const head = viewOf(yield { offsetBytes, lengthBytes: 16 });
    if (head.byteLength < 16 || !/^[\w ]{4}$/.test(textAt(head, 4))) return undefined;
    const lengthBytes = head.getUint32(0) === 1 ? Number(head.getBigUint64(8)) : head.getUint32(0);
    if (lengthBytes < 8) return undefined;
    const type = textAt(head, 4);
    if (type === "moov")
      return lengthBytes > indexBytesMax ? undefined : { index: { offsetBytes, lengthBytes }, framesAtBytes };
    if (type === "mdat") framesAtBytes ??= offsetBytes;
    offsetBytes += lengthBytes;
  }
  return undefined;
}

/**
 * Returns a copy of a movie's index, with the offsets adjusted so that the index can be placed directly before the
 * frames. Cameras write the index at the end of the file, but a reader that cannot seek needs it at the start. Source:
 * ISO/IEC 14496-12, 8.7.5.
 */
export function indexBeforeFrames(index: Uint8Array): Uint8Array {
  const moved = Uint8Array.from(index);
  let parents = [viewOf(moved)];
  for (const name of ["moov", "trak", "mdia", "minf", "stbl"])
    parents = parents.flatMap((parent) =>
      [...boxesOf(parent)].flatMap((box) => (box.type === name ? box.content : [])),
    );
  // The boxes `stco` and `co64` list the file offsets of the frames, in 32 and 64 bits.
  for (const { type, content } of parents.flatMap((parent) => [...boxesOf(parent)])) {
    for (let at = 8; type === "stco" && at + 4 <= content.byteLength; at += 4)
      content.setUint32(at, Math.min(content.getUint32(at) + moved.length, 0xffff_ffff));
    for (let at = 8; type === "co64" && at + 8 <= content.byteLength; at += 8)
      content.setBigUint64(at, content.getBigUint64(at) + BigInt(moved.length));
  }
  return moved;
}

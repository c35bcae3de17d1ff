import { textAt } from "./bytes.ts";

/** A box, the building block of MP4, QuickTime, HEIF and AVIF files. Source: ISO/IEC 14496-12, 4.2. */
export interface Box {
  readonly type: string;
  /** The box without its header. */
  readonly content: DataView;
}

/** Yields the boxes inside another box. It stops at the first box that extends beyond its parent. */
export function* boxesOf(parent: DataView, startBytes = 0): Generator<Box> {
  for (let at = startBytes; at + 8 <= parent.byteLength;) {
    const lengthBytes = parent.getUint32(at);
    if (lengthBytes < 8 || at + lengthBytes > parent.byteLength) return;
    const content = new DataView(parent.buffer, parent.byteOffset + at + 8, lengthBytes - 8);
    yield { type: textAt(parent, at + 4), content };
    at += lengthBytes;
  }
}

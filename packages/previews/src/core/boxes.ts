/** The boxes of which MP4, QuickTime, HEIF and AVIF files consist. Source: ISO/IEC 14496-12, 4.2. */
export interface Box {
  readonly type: string;
  /** The box without its header. */
  readonly content: DataView;
}

/** The boxes inside another one, up to the first that does not fit. */
export function* boxesOf(parent: DataView, startBytes = 0): Generator<Box> {
  for (let at = startBytes; at + 8 <= parent.byteLength;) {
    const lengthBytes = parent.getUint32(at);
    if (lengthBytes < 8 || at + lengthBytes > parent.byteLength) return;
    const content = new DataView(parent.buffer, parent.byteOffset + at + 8, lengthBytes - 8);
    yield { type: textAt(parent, at + 4), content };
    at += lengthBytes;
  }
}

/** Four characters, such as the type of a box. */
export function textAt(bytes: DataView, at: number): string {
  return String.fromCharCode(...[0, 1, 2, 3].map((index) => bytes.getUint8(at + index)));
}

/** A view of the same memory. */
export function view(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

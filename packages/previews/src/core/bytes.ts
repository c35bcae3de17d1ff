/** Returns a `DataView` of the same memory. */
export function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

/** Returns a range of a `DataView` as bytes, without copying them. */
export function bytesAt(view: DataView, at: number, lengthBytes: number): Uint8Array {
  return new Uint8Array(view.buffer, view.byteOffset + at, lengthBytes);
}

/** Reads a four-character code, such as the type of a box. */
export function textAt(view: DataView, at: number): string {
  return String.fromCharCode(...[0, 1, 2, 3].map((index) => view.getUint8(at + index)));
}

/**
 * Returns the first position of `wanted` in `bytes`, starting the search at `from`. Returns -1 if there is no match.
 */
export function indexOfBytes(bytes: Uint8Array, wanted: readonly number[], from = 0): number {
  return bytes.findIndex((_, at) => at >= from && wanted.every((byte, index) => bytes[at + index] === byte));
}

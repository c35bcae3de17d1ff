/**
 * The alignment for direct I/O, which requires the memory address, file position and length to be multiples of the
 * disk's block size. No disk has larger blocks than this.
 */
export const alignmentBytes = 4096;

/** The offset at which each buffer's aligned part begins. It is recorded because JavaScript cannot query an address. */
const startByBuffer = new WeakMap<ArrayBufferLike, number>();

/** Returns uninitialised memory that is aligned for direct I/O, so that it can be written without copying. */
export function allocateAligned(sizeBytes: number): Uint8Array {
  // Node 26 accepts an alignment as the second argument, but its type declarations do not include that argument yet.
  const { buffer, byteOffset } = Reflect.apply(Buffer.allocUnsafeSlow, Buffer, [sizeBytes, alignmentBytes]) as Buffer;
  startByBuffer.set(buffer, byteOffset);
  return new Uint8Array(buffer, byteOffset, sizeBytes);
}

/** Moves memory from `allocateAligned` to a new array without copying it. All earlier views of it become empty. */
export function transferAligned({ buffer, byteOffset, length }: Uint8Array): Uint8Array {
  const moved = (buffer as ArrayBuffer).transfer();
  startByBuffer.set(moved, byteOffset);
  return new Uint8Array(moved, byteOffset, length);
}

/** Whether a view is known to begin at an aligned address. */
export function isAligned({ buffer, byteOffset }: Uint8Array): boolean {
  const start = startByBuffer.get(buffer);
  return start !== undefined && (byteOffset - start) % alignmentBytes === 0;
}

/** Direct I/O needs memory, position and length aligned to the disk's blocks, which are at most this large. */
export const alignmentBytes = 4096;

/** The offset at which each buffer's aligned part begins. It is recorded because JavaScript cannot query an address. */
const startByBuffer = new WeakMap<ArrayBufferLike, number>();

/** Returns uninitialised memory that is aligned for direct I/O, so that it can be written without copying. */
export function allocateAligned(sizeBytes: number): Uint8Array {
  // Node 26 takes an alignment; its type declarations do not say so yet.
  const { buffer, byteOffset } = Reflect.apply(Buffer.allocUnsafeSlow, Buffer, [sizeBytes, alignmentBytes]) as Buffer;
  startByBuffer.set(buffer, byteOffset);
  return new Uint8Array(buffer, byteOffset, sizeBytes);
}

/** Whether a view is known to begin at an aligned address. */
export function isAligned({ buffer, byteOffset }: Uint8Array): boolean {
  const start = startByBuffer.get(buffer);
  return start !== undefined && (byteOffset - start) % alignmentBytes === 0;
}

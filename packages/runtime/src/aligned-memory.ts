/** Direct I/O needs memory, position and length aligned to the disk's blocks, which are at most this large. */
export const alignmentBytes = 4096;

/** Where the aligned part of a buffer begins. JavaScript can't ask for an address. */
const startByBuffer = new WeakMap<ArrayBufferLike, number>();

/** Returns memory with any content, from which a disk can write past the page cache without a copy. */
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

export interface ByteRange {
  readonly offsetBytes: number;
  readonly lengthBytes: number;
}

/**
 * A pure, synchronous computation that reads parts of a file, so that a large file can be parsed without being read in
 * full. The generator yields a range and receives the bytes in that range. It receives fewer bytes than requested only
 * at the end of the file.
 */
export type BytePlan<T> = Generator<ByteRange, T, Uint8Array>;

/** Limits an untrusted range to a file of `sizeBytes`. A value that is not a whole number is treated as zero. */
export function clampRange(range: ByteRange, sizeBytes: number): ByteRange {
  const clamp = (value: number, max: number): number =>
    Number.isInteger(value) ? Math.min(Math.max(0, value), max) : 0;
  const offsetBytes = clamp(range.offsetBytes, sizeBytes);
  return { offsetBytes, lengthBytes: clamp(range.lengthBytes, sizeBytes - offsetBytes) };
}

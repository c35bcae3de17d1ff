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

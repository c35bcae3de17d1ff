export interface ByteRange {
  readonly offsetBytes: number;
  readonly lengthBytes: number;
}

/**
 * A pure, synchronous computation that needs parts of a file, so that large files can be parsed without reading all of
 * them. It yields a range and receives its bytes, which are fewer than requested only at the end of the file.
 */
export type BytePlan<T> = Generator<ByteRange, T, Uint8Array>;

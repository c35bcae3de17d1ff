export interface ByteRange {
  readonly offsetBytes: number;
  readonly lengthBytes: number;
}

/**
 * A pure, synchronous computation that needs parts of a file. It yields a range and gets its bytes; fewer only at the
 * end of the file. So large files can be parsed without reading all of them.
 */
export type BytePlan<T> = Generator<ByteRange, T, Uint8Array>;

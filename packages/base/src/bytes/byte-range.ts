/** A range of bytes in a file. */
export interface ByteRange {
  readonly offsetBytes: number;
  readonly lengthBytes: number;
}

/** Returns the offset of the first byte after a range. */
export function endOfRange({ offsetBytes, lengthBytes }: ByteRange): number {
  return offsetBytes + lengthBytes;
}

/** Gives each of the consecutive pieces of a file its offset. The first piece starts at `startBytes`. */
export function withOffsets<T extends Pick<ByteRange, "lengthBytes">>(
  pieces: readonly T[],
  startBytes = 0,
): (T & ByteRange)[] {
  let endBytes = startBytes;
  return pieces.map((piece) => {
    endBytes += piece.lengthBytes;
    return { ...piece, offsetBytes: endBytes - piece.lengthBytes };
  });
}

/** Returns the ranges of a file that none of the given ranges covers. The given ranges may overlap. */
export function gapsBetween(ranges: readonly ByteRange[], sizeBytes: number): ByteRange[] {
  const gaps: ByteRange[] = [];
  let offsetBytes = 0;
  const sorted = ranges.toSorted((one, other) => one.offsetBytes - other.offsetBytes);
  for (const range of [...sorted, { offsetBytes: sizeBytes, lengthBytes: 0 }]) {
    if (range.offsetBytes > offsetBytes) gaps.push({ offsetBytes, lengthBytes: range.offsetBytes - offsetBytes });
    offsetBytes = Math.max(offsetBytes, endOfRange(range));
  }
  return gaps;
}

/** Treats the ranges as one sequence of bytes, and returns the ranges of the file that make up `slice` of it. */
export function sliceRanges(ranges: readonly ByteRange[], slice: ByteRange): ByteRange[] {
  let passedBytes = 0;
  return ranges.flatMap(({ offsetBytes, lengthBytes }) => {
    const start = Math.max(0, slice.offsetBytes - passedBytes);
    const end = Math.min(lengthBytes, endOfRange(slice) - passedBytes);
    passedBytes += lengthBytes;
    return start < end ? [{ offsetBytes: offsetBytes + start, lengthBytes: end - start }] : [];
  });
}

/**
 * Returns the chunks that make up a range, and the position of the first chunk. Returns undefined if the range begins
 * or ends inside a chunk.
 */
export function wholeChunksOf<Chunk extends Pick<ByteRange, "lengthBytes">>(all: readonly Chunk[], range: ByteRange) {
  const borders = [0];
  for (const chunk of all) borders.push((borders.at(-1) ?? 0) + chunk.lengthBytes);
  const [first, end] = [borders.indexOf(range.offsetBytes), borders.indexOf(endOfRange(range))];
  return first < 0 || end <= first ? undefined : { first, chunks: all.slice(first, end) };
}

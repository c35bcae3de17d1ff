/** Splits pieces into slices of at most `bytesMax`, without copying them. Empty pieces are dropped. */
export function* slicesOf(pieces: readonly Uint8Array[], bytesMax: number): Generator<Uint8Array> {
  for (const piece of pieces)
    for (let at = 0; at < piece.length; at += bytesMax) yield piece.subarray(at, at + bytesMax);
}

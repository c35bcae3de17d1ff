/** Plans the parts of an upload that reuses a stored version. All matches must come from `mergeMatches`. */
import { endOfRange, gapsBetween, withOffsets, type ByteRange } from "../bytes/byte-range.ts";
import { clipMatch, mergeMatches, type Match } from "./matches.ts";
import { deltaLimits, type Segment } from "./segments.ts";

/** What a file has in common with its base. */
interface Delta {
  readonly sizeBytes: number;
  readonly matches: readonly Match[];
  readonly baseChunks: readonly Pick<ByteRange, "lengthBytes">[];
}

/**
 * Splits a file into parts of at most `partSizeBytes`. Whole chunks of the base get parts of their own, so that the
 * server can share them. Short chunks are rewritten together with their changed neighbours instead, because the chunks
 * of a file would otherwise become smaller with each edit.
 */
export function planParts({ sizeBytes, matches, baseChunks }: Delta, partSizeBytes: number): ByteRange[] {
  const isShareable = ({ lengthBytes }: ByteRange) => lengthBytes >= partSizeBytes / 4 && lengthBytes <= partSizeBytes;
  const chunks = withOffsets(baseChunks).filter(isShareable);
  const shared: ByteRange[] = [];
  for (const match of matches.filter(({ lengthBytes }) => lengthBytes >= partSizeBytes / 4)) {
    const [start, end] = [match.baseOffsetBytes, match.baseOffsetBytes + match.lengthBytes];
    for (const chunk of chunks.filter((one) => one.offsetBytes >= start && endOfRange(one) <= end)) {
      const offsetBytes = match.offsetBytes + chunk.offsetBytes - start;
      const last = chunk.offsetBytes > start ? shared.at(-1) : undefined;
      const lengthBytes = (last?.lengthBytes ?? 0) + chunk.lengthBytes;
      if (last !== undefined && endOfRange(last) === offsetBytes && lengthBytes <= partSizeBytes)
        shared[shared.length - 1] = { ...last, lengthBytes };
      else shared.push({ offsetBytes, lengthBytes: chunk.lengthBytes });
    }
  }
  const rewritten = gapsBetween(shared, sizeBytes).flatMap(({ offsetBytes, lengthBytes }) =>
    Array.from({ length: Math.ceil(lengthBytes / partSizeBytes) }, (_none, number) => ({
      offsetBytes: offsetBytes + number * partSizeBytes,
      lengthBytes: Math.min(partSizeBytes, lengthBytes - number * partSizeBytes),
    })),
  );
  return [...shared, ...rewritten].toSorted((one, other) => one.offsetBytes - other.offsetBytes);
}

/** Describes a part as ranges of the base and new bytes. If there are too many matches, the shortest are not used. */
export function segmentsOfPart(matches: readonly Match[], part: ByteRange): Segment[] {
  const longestFirst = matches
    .flatMap((match) => clipMatch(match, part))
    .toSorted((one, other) => other.lengthBytes - one.lengthBytes);
  const segments: Segment[] = [];
  let offsetBytes = part.offsetBytes;
  for (const match of mergeMatches(longestFirst.slice(0, deltaLimits.segmentsMax / 2 - 1))) {
    segments.push(
      { lengthBytes: match.offsetBytes - offsetBytes },
      { offsetBytes: match.baseOffsetBytes, lengthBytes: match.lengthBytes },
    );
    offsetBytes = endOfRange(match);
  }
  return [...segments, { lengthBytes: endOfRange(part) - offsetBytes }].filter(({ lengthBytes }) => lengthBytes > 0);
}

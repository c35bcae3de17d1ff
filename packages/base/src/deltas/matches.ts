/** Finds the ranges that a *target*, which is the file to be built, has in common with its *base*. */
import { endOfRange, sliceRanges, type ByteRange } from "../bytes/byte-range.ts";
import { sumOf } from "../sum-of.ts";

/** A content-defined block, with its hash as text. */
export interface HashedBlock extends ByteRange {
  readonly hash: string;
}

/** A range of the target that has the same bytes as the base has at `baseOffsetBytes`. */
export interface Match extends ByteRange {
  readonly baseOffsetBytes: number;
}

const sampleCount = 8;
const sampleBytes = 256 * 1024;
/** How far from its expected offsets a sample is searched for. */
const sampleMarginBytes = 512 * 1024;

/** Returns a match for each block of the target that the base also has. */
export function matchBlocks(base: readonly HashedBlock[], target: readonly HashedBlock[]): Match[] {
  const positions = new Map<string, number>();
  for (const [position, { hash }] of base.entries()) if (!positions.has(hash)) positions.set(hash, position);
  let next = 0;
  return target.flatMap(({ offsetBytes, lengthBytes, hash }) => {
    // Among equal blocks, prefer the one that continues the previous match.
    const position = base[next]?.hash === hash ? next : (positions.get(hash) ?? -1);
    const found = base[position];
    if (found?.lengthBytes !== lengthBytes) return [];
    next = position + 1;
    return [{ offsetBytes, lengthBytes, baseOffsetBytes: found.offsetBytes }];
  });
}

/** Returns the same match with the roles of the base and the target exchanged. */
export function reverseMatch({ offsetBytes, lengthBytes, baseOffsetBytes }: Match): Match {
  return { offsetBytes: baseOffsetBytes, lengthBytes, baseOffsetBytes: offsetBytes };
}

/** Returns the part of a match that is inside a range of the target, as a list of at most one match. */
export function clipMatch(match: Match, range: ByteRange): Match[] {
  const offsetBytes = Math.max(match.offsetBytes, range.offsetBytes);
  const lengthBytes = Math.min(endOfRange(match), endOfRange(range)) - offsetBytes;
  return lengthBytes > 0 ? [{ offsetBytes, lengthBytes, baseOffsetBytes: offsetBytes + shiftOf(match) }] : [];
}

/** Sorts matches, removes their overlaps in the target, and joins those that continue each other. */
export function mergeMatches(matches: readonly Match[]): Match[] {
  const merged: Match[] = [];
  for (const match of matches.toSorted((one, other) => one.offsetBytes - other.offsetBytes)) {
    const last = merged.at(-1);
    const [rest] =
      last === undefined ? [match] : clipMatch(match, { offsetBytes: endOfRange(last), lengthBytes: Infinity });
    if (rest === undefined) continue;
    if (last === undefined || rest.offsetBytes > endOfRange(last) || shiftOf(rest) !== shiftOf(last)) merged.push(rest);
    else merged[merged.length - 1] = { ...last, lengthBytes: last.lengthBytes + rest.lengthBytes };
  }
  return merged;
}

function shiftOf({ offsetBytes, baseOffsetBytes }: Match): number {
  return baseOffsetBytes - offsetBytes;
}

/**
 * Chooses short samples from the start to the end of the ranges of one file, which must be longer than one sample. It
 * also returns the ranges of the other file in which to search for them: around the same offset, and around the offset
 * that is shifted by the difference in size.
 */
export function chooseSamples(
  ranges: readonly ByteRange[],
  { sizeBytes, otherSizeBytes }: { readonly sizeBytes: number; readonly otherSizeBytes: number },
): { readonly samples: ByteRange[]; readonly searched: ByteRange[] } {
  const stepBytes = Math.floor((sumOf(ranges, ({ lengthBytes }) => lengthBytes) - sampleBytes) / (sampleCount - 1));
  const samples = Array.from({ length: sampleCount }, (_none, number) =>
    sliceRanges(ranges, { offsetBytes: number * stepBytes, lengthBytes: sampleBytes }),
  ).flat();
  const other = [{ offsetBytes: 0, lengthBytes: otherSizeBytes }];
  const searched = [...new Set([0, otherSizeBytes - sizeBytes])].flatMap((shiftBytes) =>
    samples.flatMap(({ offsetBytes, lengthBytes }) =>
      sliceRanges(other, {
        offsetBytes: offsetBytes + shiftBytes - sampleMarginBytes,
        lengthBytes: lengthBytes + 2 * sampleMarginBytes,
      }),
    ),
  );
  return { samples, searched };
}

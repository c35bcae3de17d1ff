import { diff3Merge, diffIndices } from "node-diff3";

/** Replaces a range of a text. The offsets count UTF-16 code units, and `to` is exclusive. */
export interface TextEdit {
  readonly from: number;
  readonly to: number;
  readonly insert: string;
}

/** The library's work grows with the number of pairs of equal lines. More pairs than this could freeze the tab. */
const equalPairsMax = 4_000_000;

/**
 * Merges the changes that two people have made to `base`. Returns undefined if they changed the same or neighbouring
 * lines in different ways, or if the texts repeat lines too often. Otherwise, `edits` turns `mine` into the merged
 * text. The edits are in ascending order, and all their offsets refer to `mine`.
 */
export function mergeText(base: string, mine: string, theirs: string): { text: string; edits: TextEdit[] } | undefined {
  // The library would split strings into words, and discard the white space between them.
  const linesOf = (text: string) => text.split(/(?<=\n)/);
  const [myLines, baseLines, theirLines] = [linesOf(mine), linesOf(base), linesOf(theirs)];
  if ([myLines, baseLines, theirLines].some((lines) => countEqualPairs(lines) > equalPairsMax)) return undefined;
  const regions = diff3Merge(myLines, baseLines, theirLines);
  if (regions.some(({ conflict }) => conflict !== undefined)) return undefined;
  const merged = regions.flatMap(({ ok }) => ok ?? []);
  let length = 0;
  const lineEnds = myLines.map((line) => (length += line.length));
  const edits = diffIndices(myLines, merged).map(({ buffer1: [first, count], buffer2Content }) => ({
    from: lineEnds[first - 1] ?? 0,
    to: lineEnds[first + count - 1] ?? 0,
    insert: buffer2Content.join(""),
  }));
  return { text: merged.join(""), edits };
}

function countEqualPairs(lines: readonly string[]): number {
  return [...Map.groupBy(lines, (line) => line).values()].reduce((sum, { length }) => sum + length ** 2, 0);
}

import { diff3Merge, diffIndices } from "node-diff3";

/** Replaces a range of a text. The offsets count UTF-16 code units, and `to` is exclusive. */
export interface TextEdit {
  readonly from: number;
  readonly to: number;
  readonly insert: string;
}

/** The library's work grows with the number of pairs of equal lines. More pairs than this could freeze the tab. */
const equalPairsMax = 4_000_000;

/** Lines that two people have changed in different ways. Each line includes its line end. */
export interface Conflict {
  readonly base: string[];
  readonly mine: string[];
  readonly theirs: string[];
}

/** Whose changes to keep in a conflict. */
export type Resolution = "both" | "mine" | "theirs";

/**
 * Merges the changes that two people have made to `base`. Changes to the same or neighbouring lines are a conflict, and
 * `resolutions` needs an item for each conflict. Returns undefined if one is missing, or if the texts repeat lines too
 * often. Otherwise, `edits` turns `mine` into the merged text. The edits are in ascending order, and all their offsets
 * refer to `mine`.
 */
export function mergeText(
  base: string,
  mine: string,
  theirs: string,
  resolutions: readonly Resolution[] = [],
): { text: string; edits: TextEdit[] } | undefined {
  const regions = regionsOf(base, mine, theirs);
  if (regions === undefined) return undefined;
  const unused = [...resolutions];
  const resolved = regions.map((region) => (Array.isArray(region) ? region : resolve(region, unused.shift())));
  if (!resolved.every((lines) => lines !== undefined)) return undefined;
  const [myLines, merged] = [linesOf(mine), resolved.flat()];
  let length = 0;
  const lineEnds = myLines.map((line) => (length += line.length));
  const edits = diffIndices(myLines, merged).map(({ buffer1: [first, count], buffer2Content }) => ({
    from: lineEnds[first - 1] ?? 0,
    to: lineEnds[first + count - 1] ?? 0,
    insert: buffer2Content.join(""),
  }));
  return { text: merged.join(""), edits };
}

/** Lists the conflicts that `mergeText` meets, in order. The list is empty if the texts repeat lines too often. */
export function findConflicts(base: string, mine: string, theirs: string): Conflict[] {
  return (regionsOf(base, mine, theirs) ?? []).flatMap((region) => (Array.isArray(region) ? [] : [region]));
}

/** Returns the merged lines and the conflicts between them. */
function regionsOf(base: string, mine: string, theirs: string): (string[] | Conflict)[] | undefined {
  const [myLines, baseLines, theirLines] = [linesOf(mine), linesOf(base), linesOf(theirs)];
  if ([myLines, baseLines, theirLines].some((lines) => countEqualPairs(lines) > equalPairsMax)) return undefined;
  return diff3Merge(myLines, baseLines, theirLines).map(({ ok = [], conflict }) =>
    conflict === undefined ? ok : { base: conflict.o, mine: conflict.a, theirs: conflict.b },
  );
}

/** The library would split strings into words, and discard the white space between them. */
function linesOf(text: string): string[] {
  return text.split(/(?<=\n)/);
}

function resolve(conflict: Conflict, resolution: Resolution | undefined): string[] | undefined {
  return resolution === "both" ? keepBoth(conflict) : resolution && conflict[resolution];
}

/** Keeps every line that either person has written, and the old lines that both have kept. Their lines come first. */
function keepBoth({ base, mine, theirs }: Conflict): string[] {
  // The last line of a text may have no line end, and must still match the same line in another text.
  const ended = (lines: string[]) => lines.filter((line) => line !== "").map((line) => line.replace(/\n?$/, "\n"));
  const oldLines = ended(base);
  const changes = [theirs, mine].flatMap((lines) => diffIndices(oldLines, ended(lines)));
  const text = [...oldLines, ""]
    .flatMap((line, at) => [
      ...changes.flatMap(({ buffer1: [first], buffer2Content }) => (first === at ? buffer2Content : [])),
      changes.some(({ buffer1: [first, count] }) => first <= at && at < first + count) ? "" : line,
    ])
    .join("");
  return linesOf(mine.at(-1)?.endsWith("\n") === false ? text.slice(0, -1) : text);
}

function countEqualPairs(lines: readonly string[]): number {
  return [...Map.groupBy(lines, (line) => line).values()].reduce((sum, { length }) => sum + length ** 2, 0);
}

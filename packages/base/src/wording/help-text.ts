/** The width of all help texts, in characters. */
export const helpColumns = 80;

/** Joins pieces with spaces into lines of at most `helpColumns`. A piece is never split. */
export function wrapPieces(pieces: readonly string[], firstIndent = "", indent = firstIndent): string {
  const lines: string[] = [];
  let line = firstIndent + (pieces[0] ?? "");
  for (const piece of pieces.slice(1)) {
    const fits = line.length + 1 + piece.length <= helpColumns;
    if (!fits) lines.push(line);
    line = fits ? `${line} ${piece}` : indent + piece;
  }
  return [...lines, line].join("\n");
}

/** Wraps text at spaces into lines of at most `helpColumns` characters. Existing line breaks are preserved. */
export function wrapText(text: string): string {
  return text
    .split("\n")
    .map((paragraph) => wrapPieces(paragraph.split(" ")))
    .join("\n");
}

const termColumnsMax = 24;

/** Formats terms with their explanations in two columns. A long term gets a line of its own. */
export function formatTerms(rows: readonly (readonly [term: string, explanation: string])[]): string {
  const lengths = rows.map(([term]) => term.length).filter((length) => length <= termColumnsMax);
  const width = Math.max(4, ...lengths);
  const indent = " ".repeat(width + 4);
  return rows
    .map(([term, explanation]) =>
      term.length <= width
        ? wrapPieces(explanation.split(" "), `  ${term.padEnd(width)}  `, indent)
        : `  ${term}\n${wrapPieces(explanation.split(" "), indent)}`,
    )
    .join("\n");
}

/** Returns ` Did you mean "x"?` with the known words that are closest to a mistyped one, or "" if none is close. */
export function didYouMean(typed: string, known: readonly string[]): string {
  const closest = closestWords(typed, known).map((word) => `"${word}"`);
  return closest.length === 0 ? "" : ` Did you mean ${closest.join(" or ")}?`;
}

/**
 * Returns up to three known words that begin with the typed word or differ from it by one or two typos. Longer words
 * may have more typos. Case and leading dashes are ignored.
 */
export function closestWords(typed: string, known: readonly string[]): readonly string[] {
  const bare = (word: string): string => word.replace(/^-+/, "").toLowerCase();
  const wanted = bare(typed);
  const editsMax = wanted.length < 2 ? 0 : wanted.length < 6 ? 1 : 2;
  const rated = [...new Set(known)].map((word) => {
    const isPrefix = wanted.length > 2 && bare(word).startsWith(wanted);
    return { word, edits: Math.min(editDistance(wanted, bare(word)), isPrefix ? 1 : Infinity) };
  });
  const fewest = Math.min(editsMax, ...rated.map(({ edits }) => edits));
  return rated.flatMap(({ word, edits }) => (edits === fewest ? [word] : [])).slice(0, 3);
}

/**
 * Counts the insertions, deletions, replacements and swaps of adjacent characters that turn one word into the other
 * (the optimal string alignment distance).
 */
function editDistance(one: string, other: string): number {
  const rows: number[][] = [];
  const at = (row: number, column: number): number => rows[row]?.[column] ?? Infinity;
  for (let row = 0; row <= one.length; row++) {
    const cells = [row];
    rows.push(cells);
    for (let column = 1; column <= other.length; column++) {
      const isSwap = one[row - 1] === other[column - 2] && one[row - 2] === other[column - 1];
      cells.push(
        Math.min(
          at(row - 1, column) + 1,
          at(row, column - 1) + 1,
          at(row - 1, column - 1) + (one[row - 1] === other[column - 1] ? 0 : 1),
          isSwap ? at(row - 2, column - 2) + 1 : Infinity,
        ),
      );
    }
  }
  return at(one.length, other.length);
}

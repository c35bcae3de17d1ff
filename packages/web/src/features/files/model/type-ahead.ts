/** If the user pauses for longer than this between two letters, the second letter starts a new search. */
const pauseMaxMs = 600;

/** The letters that the user has just typed to jump to a name. */
export interface TypeAhead {
  readonly text: string;
  readonly atMs: number;
}

export const emptyTypeAhead: TypeAhead = { text: "", atMs: 0 };

export function withLetter(typed: TypeAhead, letter: string, atMs: number): TypeAhead {
  const isContinued = atMs - typed.atMs <= pauseMaxMs;
  return { text: (isContinued ? typed.text : "") + letter.toLocaleLowerCase(), atMs };
}

/**
 * Finds the next row after `fromRow` whose name starts with the typed text, wrapping around at the end. If several
 * letters were typed, `fromRow` itself can match. Repeating one letter cycles through the names that start with it.
 */
export function findTyped(
  typed: TypeAhead,
  fromRow: number,
  rows: { readonly count: number; readonly nameAt: (row: number) => string | undefined },
): number | undefined {
  const isRepeated = typed.text.length > 1 && typed.text === (typed.text[0] ?? "").repeat(typed.text.length);
  const text = isRepeated ? (typed.text[0] ?? "") : typed.text;
  const first = text.length > 1 ? 0 : 1;
  for (let step = first; step < rows.count + first; step++) {
    const row = (fromRow + step) % rows.count;
    if (rows.nameAt(row)?.toLocaleLowerCase().startsWith(text) === true) return row;
  }
  return undefined;
}

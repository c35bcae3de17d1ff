import { entryBytes, type Entry } from "../core/log/entries.ts";
import type { RecordedChange } from "./change-codec.ts";

/** Maximum size of the entries in one record. A single larger entry gets its own record. */
const recordEntriesBytesMax = 16 * 1024 * 1024;

/**
 * Splits a change into records of limited size, each containing consecutive entries. The first record also holds all
 * the other fields of the change, including the term. A crash can therefore leave a new term without its entries, which
 * is safe, but it can never leave entries without their term.
 */
export function splitChange(change: RecordedChange): readonly RecordedChange[] {
  const pieces: Entry[][] = [];
  let piece: Entry[] = [];
  let bytes = 0;
  for (const entry of change.entries) {
    const isNext = piece.at(-1)?.index === entry.index - 1;
    if (piece.length > 0 && (!isNext || bytes + entryBytes(entry) > recordEntriesBytesMax)) {
      pieces.push(piece);
      piece = [];
      bytes = 0;
    }
    piece.push(entry);
    bytes += entryBytes(entry);
  }
  if (pieces.length === 0) return [change];
  return [...pieces, piece].map((entries, position) =>
    position === 0 ? { ...change, entries } : { entries, ...(change.isRepair && { isRepair: true }) },
  );
}

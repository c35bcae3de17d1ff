import { compareBytes } from "@holdfast/base";
import type { ChangedRow, Derivation, Derive } from "./derived-value.ts";
import { progressTable } from "./state.ts";
import { tableKey, type ByteView, type TableReader } from "../store/tables.ts";
import { keyText, layeredRead } from "../store/write-buffer.ts";

/** A row from which a value was computed. */
interface Source extends Pick<ChangedRow, "table" | "key"> {
  readonly storedKey: Uint8Array;
  readonly text: string;
  bytes: Uint8Array | undefined;
}

interface Kept {
  value: unknown;
  readonly sources: Map<string, Source>;
  /** The progress row at the last check. The store returns the same array until the next log entry is applied. */
  progress: Uint8Array | undefined;
}

/** By default, a value is kept only if it was computed from at least this many rows. Others are cheap to compute. */
const defaultRowsMin = 100;
/** The maximum number of source rows of all values. With its part of the value, each row uses about 600 bytes. */
const rowsMax = 40_000;

/**
 * Keeps derived values between queries. Before a value is used again, the bytes of all its source rows are compared
 * with the query's tables. The comparison is far cheaper than decoding the rows, and no write has to know about the
 * cache, so a value can never be out of date.
 */
export class DerivedValues {
  readonly #progressKey = tableKey(progressTable, []);
  readonly #rowsMin: number;
  /** The least recently used value comes first. */
  readonly #kept = new Map<string, Kept>();

  constructor(rowsMin = defaultRowsMin) {
    this.#rowsMin = rowsMin;
  }

  /** Returns the `derive` function for a query that reads `view`. */
  on(view: ByteView): Derive {
    return (derivation) => this.#derive(view, derivation);
  }

  /** Frees the memory of all values. */
  clear(): void {
    this.#kept.clear();
  }

  *#derive<T>(view: ByteView, derivation: Derivation<T>): Generator<undefined, T, undefined> {
    const { name } = derivation;
    const known = this.#kept.get(name);
    // The value is removed first, so that it is not left half updated if a read fails.
    this.#kept.delete(name);
    if (known !== undefined && this.#refresh(view, derivation, known)) {
      this.#kept.set(name, known);
      return known.value as T;
    }
    const sources = new Map<string, Source>();
    const value = yield* derivation.compute(recording(view, sources));
    if (sources.size >= this.#rowsMin) this.#keep(name, { value, sources, progress: view.get(this.#progressKey) });
    return value;
  }

  /** Brings a value up to date, and returns whether that was possible. */
  #refresh<T>(view: ByteView, derivation: Derivation<T>, kept: Kept): boolean {
    const progress = view.get(this.#progressKey);
    if (progress !== undefined && progress === kept.progress) return true;
    kept.progress = progress;
    const changes = takeChanges(view, kept.sources);
    if (changes.length > 0) kept.value = derivation.update(recording(view, kept.sources), kept.value as T, changes);
    return kept.value !== undefined;
  }

  #keep(name: string, kept: Kept): void {
    this.#kept.set(name, kept);
    let rowCount = [...this.#kept.values()].reduce((sum, { sources }) => sum + sources.size, 0);
    for (const [oldestName, { sources }] of this.#kept) {
      if (rowCount <= rowsMax) return;
      this.#kept.delete(oldestName);
      rowCount -= sources.size;
    }
  }
}

/** Returns a reader that adds every row that it reads to `sources`, including rows that do not exist. */
function recording(view: ByteView, sources: Map<string, Source>): TableReader {
  const read = layeredRead(view);
  return {
    get(table, key) {
      const storedKey = tableKey(table, key);
      const text = keyText(storedKey);
      const bytes = read(text, storedKey);
      sources.set(text, { table: table as unknown as Source["table"], key, storedKey, text, bytes });
      return bytes === undefined ? undefined : table.value.decode(bytes);
    },
  };
}

/** Returns the source rows that differ in `view`, and records their new bytes. */
function takeChanges(view: ByteView, sources: ReadonlyMap<string, Source>): ChangedRow[] {
  const read = layeredRead(view);
  const changes: ChangedRow[] = [];
  for (const source of sources.values()) {
    const before = source.bytes;
    const after = read(source.text, source.storedKey);
    if (after === before) continue;
    source.bytes = after;
    if (before !== undefined && after !== undefined && compareBytes(before, after) === 0) continue;
    const { table, key } = source;
    changes.push({
      table,
      key,
      before: before && table.value.decode(before),
      after: after && table.value.decode(after),
    });
  }
  return changes;
}

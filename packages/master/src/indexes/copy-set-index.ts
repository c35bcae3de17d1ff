import { must } from "@holdfast/base";
import { copySetTable, parseCopySetKey, type CountedSet } from "@holdfast/domain/cluster";
import { rowsOfTable, type Row } from "@holdfast/domain/store";
import type { KeyValueStore } from "@holdfast/runtime";
import { tableRange } from "./table-range.ts";

type Change = Pick<Row<readonly [string], Pick<CountedSet, "heldCount" | "heldBytes">>, "key" | "value">;

/** Provides the copy sets of the cluster. */
export interface CopySetSource {
  /**
   * Returns the copy sets in no particular order. The same array is returned until a set changes. Errors from the store
   * are passed on.
   */
  sets(): Promise<readonly CountedSet[]>;
}

/**
 * Keeps all copy sets in memory, because a large cluster has tens of thousands, and the planners, health counts and
 * forecasts read the whole list as often as once a second. The index is loaded on first use and is then updated by
 * every batch of changes.
 */
export class CopySetIndex implements CopySetSource {
  #rows: Map<string, CountedSet> | undefined;
  #store: KeyValueStore | undefined;
  #loading: Promise<Map<string, CountedSet>> | undefined;
  /** The changes that arrived while the copy sets were first being loaded from the store. */
  #late: Change[] = [];
  #listed: readonly CountedSet[] | undefined;
  /**
   * Incremented whenever the state is replaced, so that the result of a read that began before the replacement can be
   * discarded.
   */
  #epoch = 0;

  /** Sets the store to read from. Call it before `sets`. */
  readFrom(store: KeyValueStore): void {
    this.#store = store;
  }

  /** Updates the index. Call this with the changes of every applied entry. */
  note(changes: readonly Row[]): void {
    if (this.#rows === undefined && this.#loading === undefined) return;
    for (const change of rowsOfTable(changes, copySetTable)) {
      if (this.#rows === undefined) this.#late.push(change);
      else this.#apply(this.#rows, change);
    }
  }

  /** Empties the index. Call this when the content of the store is replaced. */
  forget(): void {
    this.#epoch += 1;
    this.#rows = undefined;
    this.#loading = undefined;
    this.#listed = undefined;
    this.#late = [];
  }

  async sets(): Promise<readonly CountedSet[]> {
    while (this.#rows === undefined) {
      const epoch = this.#epoch;
      this.#loading ??= this.#load();
      const rows = await this.#loading;
      if (epoch !== this.#epoch || this.#rows !== undefined) continue;
      for (const change of this.#late) this.#apply(rows, change);
      this.#late = [];
      this.#loading = undefined;
      this.#rows = rows;
    }
    return (this.#listed ??= [...this.#rows.values()]);
  }

  async #load(): Promise<Map<string, CountedSet>> {
    const rows = new Map<string, CountedSet>();
    const store = must(this.#store, "readFrom was called");
    const epoch = this.#epoch;
    try {
      for await (const [[key], { heldCount, heldBytes }] of tableRange(store, copySetTable))
        rows.set(key, { ...parseCopySetKey(key), key, heldCount, heldBytes });
    } catch (error) {
      // Discard the failed load, so that the next call reads the store again instead of repeating this error.
      if (epoch === this.#epoch) this.forget();
      throw error;
    }
    return rows;
  }

  #apply(rows: Map<string, CountedSet>, { key: [key], value }: Change): void {
    this.#listed = undefined;
    if (value === undefined) {
      rows.delete(key);
      return;
    }
    const { heldCount, heldBytes } = value;
    rows.set(key, { ...(rows.get(key) ?? parseCopySetKey(key)), key, heldCount, heldBytes });
  }
}

import { equalBytes } from "@holdfast/base";
import type { CommittedEntry } from "@holdfast/raft";
import type { EventBatch } from "../domain/kernel/events.ts";
import type { ProgressRecord } from "../domain/kernel/state.ts";
import { isDerivedKey, type ByteView } from "../domain/store/tables.ts";
import { keyText, layeredRead, type LayeredView, type RowChange } from "./write-buffer.ts";

/** What is kept for a master that is late or away. Beyond that, it folds by itself. */
const entriesMax = 256;
const keptBytesMax = 4 * 2 ** 20;
/** Estimated memory of a row besides key and value. */
const rowOverheadBytes = 128;
/** Longer values are compared faster by native code. */
const loopedBytesMax = 128;

/** What an entry did to the tables of one master. */
export interface FoldResult {
  readonly masterId: number;
  readonly entry: CommittedEntry;
  readonly batch: EventBatch;
  readonly before: ProgressRecord;
  readonly after: ProgressRecord;
  readonly changes: readonly RowChange[];
  /** See `DerivedReads`. Undefined = unknown, so no other master can take the result. */
  readonly derivedReads: readonly RowChange[] | undefined;
}

/** A master's part in `SharedFolds`. */
export interface FoldSharing {
  readonly folds: SharedFolds;
  readonly masterId: number;
}

/** The latest result for an entry. */
interface Known {
  readonly result: FoldResult;
  /** Another master had the same before. */
  readonly isAgreed: boolean;
  readonly sizeBytes: number;
}

/**
 * Lets the masters of one process save work. When two of three have folded an entry with the same result, the third would
 * agree or be outvoted. So it takes that result (ADR 74). Only the voters of a cluster that has three may use it.
 */
export class SharedFolds {
  /** By log index. */
  readonly #known = new Map<number, Known>();
  #keptBytes = 0;

  /** The result of another master that has made the same changes to a state with the same hash, if there is one. */
  findSame(own: Pick<FoldResult, "masterId" | "entry" | "before" | "changes">): FoldResult | undefined {
    const other = this.#known.get(own.entry.index)?.result;
    if (other === undefined || other.masterId === own.masterId) return undefined;
    const isSame = equalBytes(other.before.stateHash, own.before.stateHash) && areSameRows(other.changes, own.changes);
    return isSame ? other : undefined;
  }

  /** Call it with each result that a master has computed by itself. `isAgreed`: `findSame` has found another. */
  add(result: FoldResult, isAgreed: boolean): void {
    const { entry, changes, derivedReads = [] } = result;
    this.#set(entry.index, { result, isAgreed, sizeBytes: entry.data.length + sizeOf(changes) + sizeOf(derivedReads) });
  }

  /** The agreed result, if it was computed from this entry and from the state that `view` has. It is given once. */
  take(entry: CommittedEntry, before: ProgressRecord, view: ByteView): FoldResult | undefined {
    const known = this.#known.get(entry.index);
    if (known?.isAgreed !== true) return undefined;
    const agreed = known.result;
    this.#delete(entry.index);
    const isSame =
      agreed.entry.term === entry.term &&
      isSameValue(agreed.entry.data, entry.data) &&
      equalBytes(agreed.before.stateHash, before.stateHash) &&
      agreed.derivedReads?.every(({ key, value }) => isSameValue(view.get(key), value)) === true;
    return isSame ? agreed : undefined;
  }

  #set(index: number, known: Known): void {
    this.#delete(index);
    this.#known.set(index, known);
    this.#keptBytes += known.sizeBytes;
    for (const oldest of this.#known.keys()) {
      if (this.#known.size <= entriesMax && this.#keptBytes <= keptBytesMax) return;
      this.#delete(oldest);
    }
  }

  #delete(index: number): void {
    this.#keptBytes -= this.#known.get(index)?.sizeBytes ?? 0;
    this.#known.delete(index);
  }
}

/**
 * A view that notes the derived rows which are read through it. The state hash does not cover them, and an ordered set
 * that was filled afterwards has other nodes than one that grew with the log.
 */
export class DerivedReads implements LayeredView {
  readonly rows: RowChange[] = [];
  readonly #readBelow: LayeredView["getText"];

  constructor(below: ByteView) {
    this.#readBelow = layeredRead(below);
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return this.getText(keyText(key), key);
  }

  getText(text: string, key: Uint8Array): Uint8Array | undefined {
    const value = this.#readBelow(text, key);
    if (isDerivedKey(key)) this.rows.push({ key: key.slice(), value });
    return value;
  }
}

function isSameValue(one: Uint8Array | undefined, other: Uint8Array | undefined): boolean {
  if (one === undefined || other === undefined) return one === other;
  return one.length > loopedBytesMax ? Buffer.compare(one, other) === 0 : equalBytes(one, other);
}

function areSameRows(ones: readonly RowChange[], others: readonly RowChange[]): boolean {
  if (ones.length !== others.length) return false;
  return ones.every(({ key, value }, at) => isSameValue(key, others[at]?.key) && isSameValue(value, others[at]?.value));
}

function sizeOf(rows: readonly RowChange[]): number {
  return rows.reduce((sum, { key, value }) => sum + rowOverheadBytes + key.length + (value?.length ?? 0), 0);
}

import { equalBytes } from "@holdfast/base";
import type { CommittedEntry } from "@holdfast/raft";
import type { EventBatch } from "../domain/kernel/events.ts";
import type { ProgressRecord } from "../domain/kernel/state.ts";
import { isDerivedKey, type ByteView } from "../domain/store/tables.ts";
import { keyText, layeredRead, type LayeredView, type RowChange } from "./write-buffer.ts";

/** What is kept for a master that is late or away. Beyond that, it folds by itself. */
const entriesMax = 256;
const dataBytesMax = 2 * 2 ** 20;

/** What an entry did to the tables of one master. */
export interface FoldResult {
  readonly entry: CommittedEntry;
  readonly batch: EventBatch;
  readonly before: ProgressRecord;
  readonly after: ProgressRecord;
  readonly changes: readonly RowChange[];
  /** See `DerivedReads`. Undefined = unknown, so no other master can take the result. */
  readonly derivedReads: readonly RowChange[] | undefined;
}

interface Known {
  readonly stateHash: Uint8Array;
  /** Set once a second master has come to that hash. */
  agreed?: FoldResult;
}

/**
 * Lets the masters of one process save work. When two of them have folded an entry to the same state hash, a third would
 * agree or be outvoted. So it takes their result (ADR 74).
 */
export class SharedFolds {
  /** By log index, oldest first. */
  readonly #known = new Map<number, Known>();
  #dataBytes = 0;

  /** Call it with each result that a master has computed by itself. */
  add(result: FoldResult): void {
    const { entry, after } = result;
    const known = this.#known.get(entry.index);
    if (known === undefined || !equalBytes(known.stateHash, after.stateHash)) {
      this.#delete(entry.index);
      this.#known.set(entry.index, { stateHash: after.stateHash });
    } else if (known.agreed === undefined && result.derivedReads !== undefined) {
      known.agreed = result;
      this.#dataBytes += entry.data.length;
    }
    if (this.#isWithinLimits()) return;
    for (const index of this.#known.keys()) {
      this.#delete(index);
      if (this.#isWithinLimits()) return;
    }
  }

  /** The agreed result, if it was computed from this entry and from the state that `view` has. It is given once. */
  take(entry: CommittedEntry, before: ProgressRecord, view: ByteView): FoldResult | undefined {
    const agreed = this.#known.get(entry.index)?.agreed;
    if (agreed === undefined) return undefined;
    this.#delete(entry.index);
    const isSame =
      agreed.entry.term === entry.term &&
      equalBytes(agreed.entry.data, entry.data) &&
      equalBytes(agreed.before.stateHash, before.stateHash) &&
      agreed.derivedReads?.every(({ key, value }) => isSameValue(view.get(key), value)) === true;
    return isSame ? agreed : undefined;
  }

  #isWithinLimits(): boolean {
    return this.#known.size <= entriesMax && this.#dataBytes <= dataBytesMax;
  }

  #delete(index: number): void {
    this.#dataBytes -= this.#known.get(index)?.agreed?.entry.data.length ?? 0;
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
  return one === undefined || other === undefined ? one === other : equalBytes(one, other);
}

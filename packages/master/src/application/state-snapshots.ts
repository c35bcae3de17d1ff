import { HoldfastError, ignoreHoldfastError } from "@holdfast/base";
import { rowsIn, RowWriter } from "@holdfast/catalogue/format";
import { readerOf } from "@holdfast/domain/store";
import type { LogIndex, SnapshotPiece, SnapshotSupport, StateInstallation, StateSnapshot } from "@holdfast/raft";
import type { KeyValueSnapshot, KeyValueStore } from "@holdfast/runtime";
import { readProgress } from "./fold-entry.ts";
import type { Replacement } from "./projections-store.ts";

/** The approximate size of a piece. A single large row can make a piece larger. */
const pieceBytes = 256 * 1024;

export interface StateSnapshotsOptions {
  readonly store: KeyValueStore;
  /** Starts writing a new state, while the current state stays in use. */
  readonly replace: () => Promise<Replacement>;
  /** Called at the moment when the new state becomes visible to readers. */
  readonly onSwap: (index: LogIndex) => void;
}

/**
 * Lets Raft copy the tables from one master to another. The sender reads rows in key order from a snapshot of its
 * store. The receiver writes them to a separate store, which replaces its current one when the copy is complete.
 */
export function stateSnapshots(options: StateSnapshotsOptions): SnapshotSupport {
  return {
    open: async () => openSnapshot(await options.store.snapshot()),
    begin: async () => new RowInstallation(await options.replace(), options.onSwap),
  };
}

async function openSnapshot(view: KeyValueSnapshot): Promise<StateSnapshot> {
  try {
    const index = readProgress(readerOf(view)).appliedIndex as LogIndex;
    const sizeBytesEstimate = await view.sizeBytesEstimate();
    return { index, sizeBytesEstimate, pieces: (afterKey) => piecesOf(view, afterKey), close: () => view.close() };
  } catch (error) {
    await view.close().catch(ignoreHoldfastError);
    throw error;
  }
}

async function* piecesOf(view: KeyValueSnapshot, afterKey: Uint8Array): AsyncGenerator<SnapshotPiece> {
  const writer = new RowWriter();
  let lastKey: Uint8Array = afterKey;
  for await (const [key, value] of view.range(afterKey.length === 0 ? {} : { start: keyAfter(afterKey) })) {
    writer.add(key, value);
    lastKey = key;
    if (writer.bytes >= pieceBytes) yield { data: writer.take(), lastKey };
  }
  if (writer.bytes > 0) yield { data: writer.take(), lastKey };
}

/** Returns the smallest key that sorts after `key`. */
function keyAfter(key: Uint8Array): Uint8Array {
  const next = new Uint8Array(key.length + 1);
  next.set(key);
  return next;
}

class RowInstallation implements StateInstallation {
  readonly #replacement: Replacement;
  readonly #onSwap: StateSnapshotsOptions["onSwap"];

  constructor(replacement: Replacement, onSwap: StateSnapshotsOptions["onSwap"]) {
    this.#replacement = replacement;
    this.#onSwap = onSwap;
  }

  add({ data }: SnapshotPiece): Promise<void> {
    return this.#replacement.write(rowsIn(data));
  }

  async install(index: LogIndex): Promise<void> {
    const found = readProgress(readerOf(this.#replacement)).appliedIndex;
    if (found !== index) {
      const message = `The snapshot of entry ${index} holds the state of entry ${found}. Nothing was changed.`;
      throw new HoldfastError("dataLoss", message);
    }
    await this.#replacement.activate(() => this.#onSwap(index));
  }

  discard(): Promise<void> {
    return this.#replacement.discard();
  }
}

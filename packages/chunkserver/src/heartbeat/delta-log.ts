import { chunkFileName } from "../store/chunk-paths.ts";
import type { HeldChunk, InventoryListener } from "../store/chunk-store.ts";

export type DeltaKind = "added" | "trimmed" | "corrupt" | "missing";

export interface Deltas {
  readonly added: readonly HeldChunk[];
  /**
   * The replicas that an earlier heartbeat stream has already reported as added. They have not been read since then, so
   * they may have become damaged in the meantime.
   */
  readonly stillHeld: readonly HeldChunk[];
  readonly trimmed: readonly HeldChunk[];
  readonly corrupt: readonly HeldChunk[];
  readonly missing: readonly HeldChunk[];
}

interface Delta {
  readonly kind: DeltaKind;
  readonly chunk: HeldChunk;
  /** The sequence number of the report that carried this change on the current stream; undefined until then. */
  sentSequence: number | undefined;
  /** Whether an earlier stream has already sent this change. */
  isRepeated: boolean;
}

/** The maximum number of changes in one report. The remaining changes wait for the next report. */
const deltasPerReportMax = 2000;
/** A disk can lose millions of replicas together. The leader finds the changes beyond this limit through the digests. */
const deltasMax = 100_000;

/**
 * Tracks the inventory changes that the leader may not know about yet, keeping only the latest change of each replica.
 * A change is sent once per stream, and is forgotten when its report is known to have arrived. A new stream resends all
 * remaining changes, which is harmless because each one describes the current state of a replica.
 */
export class DeltaLog implements InventoryListener {
  readonly #deltas = new Map<string, Delta>();
  #onChange: () => void = () => undefined;

  /** Sets the single callback that runs after every change. */
  onChange(callback: () => void): void {
    this.#onChange = callback;
  }

  get size(): number {
    return this.#deltas.size;
  }

  /** Whether every change has been sent on the current stream. */
  get isSent(): boolean {
    for (const { sentSequence } of this.#deltas.values()) if (sentSequence === undefined) return false;
    return true;
  }

  added(chunk: HeldChunk): void {
    this.#note("added", chunk);
  }

  trimmed(chunk: HeldChunk): void {
    this.#note("trimmed", chunk);
  }

  corrupt(chunk: HeldChunk): void {
    this.#note("corrupt", chunk);
  }

  missing(chunk: HeldChunk): void {
    this.#note("missing", chunk);
  }

  /** Marks all changes as unsent, because a new leader may not have received them. */
  startStream(): void {
    for (const delta of this.#deltas.values()) {
      delta.isRepeated ||= delta.sentSequence !== undefined;
      delta.sentSequence = undefined;
    }
  }

  /** Returns the changes that were not yet sent on this stream and marks them as sent with report `sequence`. */
  take(sequence: number): Deltas {
    const taken: Record<keyof Deltas, HeldChunk[]> = {
      added: [],
      stillHeld: [],
      trimmed: [],
      corrupt: [],
      missing: [],
    };
    let takenCount = 0;
    for (const delta of this.#deltas.values()) {
      if (delta.sentSequence !== undefined) continue;
      if (takenCount === deltasPerReportMax) break;
      takenCount++;
      delta.sentSequence = sequence;
      taken[delta.kind === "added" && delta.isRepeated ? "stillHeld" : delta.kind].push(delta.chunk);
    }
    return taken;
  }

  /** Forgets the changes in all reports up to `sequence`, which the leader has received. */
  confirm(sequence: number): void {
    for (const [name, delta] of this.#deltas) {
      if (delta.sentSequence !== undefined && delta.sentSequence <= sequence) this.#deltas.delete(name);
    }
  }

  #note(kind: DeltaKind, chunk: HeldChunk): void {
    const name = chunkFileName(chunk);
    // Delete first, so that the map stays in order of the last change.
    this.#deltas.delete(name);
    if (this.#deltas.size >= deltasMax) return;
    this.#deltas.set(name, { kind, chunk, sentSequence: undefined, isRepeated: false });
    this.#onChange();
  }
}

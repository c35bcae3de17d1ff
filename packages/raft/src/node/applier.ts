import { must } from "@holdfast/base";
import type { Random, Timer, Timers } from "@holdfast/runtime";
import type { CommittedEntry, StateMachine } from "../api.ts";
import { entryBytes, type Entry } from "../core/log/entries.ts";
import type { Post } from "./node-input.ts";

/**
 * The most data that `pushLater` holds back. Applying a larger batch would leave a follower unresponsive for too long.
 */
const delayedBytesMax = 256 * 1024;

export interface ApplierOptions {
  readonly stateMachine: StateMachine;
  readonly batchEntriesMax: number;
  readonly batchBytesMax: number;
  /** The longest time for which `pushLater` holds entries back. */
  readonly delayMsMax: number;
  readonly timers: Timers;
  readonly random: Random;
  /**
   * Receives an `applied` input after every batch, or a `failed` input if a batch fails. Nothing is applied after a
   * failure.
   */
  readonly post: Post;
}

/** Passes committed entries to the state machine in the background, in batches that never overlap. */
export class Applier {
  readonly #options: ApplierOptions;
  #queue: Entry[] = [];
  #running: Promise<void> | undefined;
  #delay: Timer | undefined;
  #delayedBytes = 0;
  #isStopped = false;

  constructor(options: ApplierOptions) {
    this.#options = options;
  }

  /** Queues the next committed entries, and starts to apply all that are queued. */
  push(entries: readonly Entry[]): void {
    if (this.#isStopped) return;
    for (const entry of entries) this.#queue.push(entry);
    if (this.#queue.length === 0) return;
    this.#cancelDelay();
    this.#running ??= this.#run();
  }

  /**
   * Queues entries like `push`, but briefly delays application entries, because larger batches are cheaper to apply.
   * Use this method when no caller is waiting for the entries. The delay is random, so that the followers are not all
   * busy at the same moment.
   */
  pushLater(entries: readonly Entry[]): void {
    if (this.#isStopped || entries.length === 0) return;
    const { delayMsMax, timers, random } = this.#options;
    for (const entry of entries) this.#delayedBytes += entryBytes(entry);
    const isOnlyApplicationData = entries.every(({ payload }) => payload.kind === "application");
    if (!isOnlyApplicationData || this.#delayedBytes > delayedBytesMax) return this.push(entries);
    for (const entry of entries) this.#queue.push(entry);
    this.#delay ??= timers.after((delayMsMax * (1 + random.fraction())) / 2, () => {
      this.#cancelDelay();
      this.push([]);
    });
  }

  /** Drops the queue and waits for the current batch. */
  async quiesce(): Promise<void> {
    this.#queue = [];
    this.#cancelDelay();
    await this.#running;
  }

  /** Stops after the current batch. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#cancelDelay();
    await this.#running;
  }

  #cancelDelay(): void {
    this.#delay?.cancel();
    this.#delay = undefined;
    this.#delayedBytes = 0;
  }

  async #run(): Promise<void> {
    const { stateMachine, post } = this.#options;
    try {
      while (this.#queue.length > 0 && !this.#isStopped) {
        const batch = this.#takeBatch();
        const { index } = must(batch.at(-1), "a batch holds an entry");
        await stateMachine.apply(batch.flatMap(toCommitted), index);
        post({ kind: "applied", index });
      }
    } catch (error) {
      this.#isStopped = true;
      post({ kind: "failed", what: "the state machine could not apply an entry", error });
    } finally {
      this.#running = undefined;
    }
  }

  #takeBatch(): readonly Entry[] {
    const { batchEntriesMax, batchBytesMax } = this.#options;
    let bytes = 0;
    let count = 0;
    for (const entry of this.#queue) {
      bytes += entryBytes(entry);
      if (count > 0 && (count >= batchEntriesMax || bytes > batchBytesMax)) break;
      count++;
    }
    return this.#queue.splice(0, count);
  }
}

/** Converts an entry for the state machine. Returns an empty list if the entry has no application data. */
export function toCommitted(entry: Entry): CommittedEntry[] {
  return entry.payload.kind === "application"
    ? [{ index: entry.index, term: entry.term, data: entry.payload.data }]
    : [];
}

import { must } from "@holdfast/base";
import type { CommittedEntry, StateMachine } from "../api.ts";
import { entryBytes, type Entry } from "../core/entries.ts";
import type { Post } from "./node-input.ts";

export interface ApplierOptions {
  readonly stateMachine: StateMachine;
  readonly batchEntriesMax: number;
  readonly batchBytesMax: number;
  /** Receives `applied` after every batch, or `failed`, after which nothing more is applied. */
  readonly post: Post;
}

/** Passes committed entries to the state machine in the background, in batches that never overlap. */
export class Applier {
  readonly #options: ApplierOptions;
  #queue: Entry[] = [];
  #running: Promise<void> | undefined;
  #isStopped = false;

  constructor(options: ApplierOptions) {
    this.#options = options;
  }

  /** Queues the next committed entries. */
  push(entries: readonly Entry[]): void {
    if (this.#isStopped || entries.length === 0) return;
    for (const entry of entries) this.#queue.push(entry);
    this.#running ??= this.#run();
  }

  /** Drops the queue and waits for the current batch. */
  async quiesce(): Promise<void> {
    this.#queue = [];
    await this.#running;
  }

  /** Stops after the current batch. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#running;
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
    const batch = this.#queue.slice(0, count);
    this.#queue = this.#queue.slice(count);
    return batch;
  }
}

/** The entry as the state machine gets it; nothing if it has no data of the application. */
export function toCommitted(entry: Entry): CommittedEntry[] {
  return entry.payload.kind === "application"
    ? [{ index: entry.index, term: entry.term, data: entry.payload.data }]
    : [];
}

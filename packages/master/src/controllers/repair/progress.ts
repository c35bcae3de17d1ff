import type { ChunkHealth, RepairResult } from "@holdfast/proto/master/v1/status";
import type { PlainOf } from "@holdfast/proto/plain";
import type { CopyRate } from "../replication/memory.ts";

/** The progress of repair. The fields have the same meanings as those of `RepairStatus` in status.proto. */
export interface RepairNumbers {
  readonly waitingChunks: number;
  readonly activeChunks: number;
  readonly bytesPerSecond: number;
  /** The estimated remaining time, or 0 if it is unknown or there is nothing to do. */
  readonly remainingMs: number;
  readonly leftBytes: number;
  readonly doneBytes: number;
  /** A sentence that says what limits the speed of repair, or an empty string. */
  readonly limit: string;
  /** Why repair has stopped, or an empty string if it has not. */
  readonly stoppedReason: string;
  readonly beganAtMs?: number | undefined;
  /** When the first copy of the current repair began. */
  readonly copyingSinceMs?: number | undefined;
  readonly lastResult?: PlainOf<RepairResult> | undefined;
}

const noRepair: RepairNumbers = {
  waitingChunks: 0,
  activeChunks: 0,
  bytesPerSecond: 0,
  remainingMs: 0,
  leftBytes: 0,
  doneBytes: 0,
  limit: "",
  stoppedReason: "",
};

const noCopying: CopyRate = { bytesPerSecond: 0, expectedBytesPerSecond: 0 };

/** Holds the latest progress of repair for the cluster status. The figures are up to date only on the leader. */
export class RepairProgress {
  readonly #listeners: (() => void)[] = [];
  #repair = noRepair;
  #copyRate = noCopying;
  readonly #shortageListeners: ((chunks: ChunkHealth) => void)[] = [];

  /** Calls the listener whenever the number of waiting chunks, the number of active chunks or the rate changes. */
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Calls the listener with the chunk counts of every repair step that finds chunks at risk. */
  onShortage(listener: (chunks: ChunkHealth) => void): void {
    this.#shortageListeners.push(listener);
  }

  noteShortage(chunks: ChunkHealth): void {
    for (const listener of this.#shortageListeners) listener(chunks);
  }

  get(): RepairNumbers {
    return this.#repair;
  }

  set(numbers: RepairNumbers): void {
    const before = this.#repair;
    this.#repair = numbers;
    const keys = ["waitingChunks", "activeChunks", "bytesPerSecond"] as const;
    if (keys.some((key) => numbers[key] !== before[key])) for (const listener of this.#listeners) listener();
  }

  /** Returns the total copy rate, including draining and balancing. */
  copyRate(): CopyRate {
    return this.#copyRate;
  }

  setCopyRate(rate: CopyRate): void {
    this.#copyRate = rate;
  }

  /** Clears the progress. Call this when this master becomes the leader. */
  reset(): void {
    this.#repair = noRepair;
    this.#copyRate = noCopying;
  }
}

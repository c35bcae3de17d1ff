import type { Disk, Timers } from "@holdfast/runtime";

export interface DirectorySyncerOptions {
  readonly disk: Disk;
  readonly timers: Timers;
  /** Returns how long a sync waits for other requests for the same folder. With 0, it starts immediately. */
  readonly batchDelayMs: () => number;
}

/**
 * Syncs folders. Requests for the same folder within a few milliseconds share one sync, which starts after the last
 * of them.
 */
export class DirectorySyncer {
  readonly #options: DirectorySyncerOptions;
  readonly #waiting = new Map<string, Promise<void>>();

  constructor(options: DirectorySyncerOptions) {
    this.#options = options;
  }

  /** Settles when the folder is synced. Errors: diskFailed, noSpace, tooBusy (no free file descriptor). */
  sync(folder: string): Promise<void> {
    const batch = this.#waiting.get(folder);
    if (batch !== undefined) return batch;
    const delayMs = this.#options.batchDelayMs();
    if (delayMs === 0) return this.#options.disk.syncDirectory(folder);
    const started = new Promise<void>((resolve, reject) => {
      this.#options.timers.after(delayMs, () => {
        this.#waiting.delete(folder);
        this.#options.disk.syncDirectory(folder).then(resolve, reject);
      });
    });
    this.#waiting.set(folder, started);
    return started;
  }
}

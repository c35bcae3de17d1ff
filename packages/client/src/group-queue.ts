import type { Timers } from "@holdfast/runtime";

export interface GroupLimits {
  readonly itemsMax: number;
  readonly bytesMax: number;
}

/** A group that takes longer, perhaps at a node that hangs, no longer holds up the next one. */
const waitMsMax = 200;

interface Lane<T> {
  readonly waiting: T[];
  waitingBytes: number;
}

/**
 * Gathers work as group commit does: the first item of a key starts at once, and what comes while it runs forms the next
 * group. A full group starts without waiting.
 */
export class GroupQueue<T extends { readonly sizeBytes: number }> {
  readonly #timers: Timers;
  readonly #run: (group: readonly T[]) => Promise<void>;
  readonly #lanes = new Map<string, Lane<T>>();

  /** `run` must not reject. */
  constructor(timers: Timers, run: (group: readonly T[]) => Promise<void>) {
    this.#timers = timers;
    this.#run = run;
  }

  add(key: string, item: T, limits: GroupLimits): void {
    const lane = this.#lanes.get(key);
    if (lane === undefined) return void this.#drain(key, { waiting: [item], waitingBytes: item.sizeBytes });
    if (lane.waiting.length >= limits.itemsMax || lane.waitingBytes + item.sizeBytes > limits.bytesMax)
      void this.#start(lane);
    lane.waiting.push(item);
    lane.waitingBytes += item.sizeBytes;
  }

  async #drain(key: string, lane: Lane<T>): Promise<void> {
    this.#lanes.set(key, lane);
    while (lane.waiting.length > 0) {
      const overdue = Promise.withResolvers<void>();
      const timer = this.#timers.after(waitMsMax, overdue.resolve);
      await Promise.race([this.#start(lane), overdue.promise]);
      timer.cancel();
    }
    this.#lanes.delete(key);
  }

  #start(lane: Lane<T>): Promise<void> {
    lane.waitingBytes = 0;
    return this.#run(lane.waiting.splice(0));
  }
}

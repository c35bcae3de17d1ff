import type { Clock, Timers } from "@holdfast/runtime";

/** The size at which a group is full. */
export interface GroupLimits {
  readonly itemsMax: number;
  readonly bytesMax: number;
}

/** The dependencies of a `GroupQueue`. */
export interface GroupQueuePorts {
  readonly clock: Clock;
  readonly timers: Timers;
}

/** The longest time that a group waits for the previous group, which may be stuck at an unresponsive node. */
const waitMsMax = 200;
/** The longest time for which a group waits for additional items. */
const gatherMsMax = 50;
/** A group with this many items starts without waiting for more, because larger groups save little. */
const gatheredItemsMax = 32;

interface Lane<T> {
  readonly waiting: T[];
  waitingBytes: number;
  /** The number of items that have been added since the lane was created. */
  addedCount: number;
  onAdded?: () => void;
}

/**
 * Batches work in the same way as a database's group commit. The first item for a key starts immediately, and the items
 * that arrive while it runs form the next group. A full group starts without waiting.
 *
 * A client sends its next file as soon as it gets the response for the previous file. Concurrent clients therefore tend
 * to form two small groups that take turns. To combine them, a group waits until the clients of the previous group have
 * sent their next items, but no longer than the previous group took to run. This wait begins when the group's first
 * item arrives, because clients such as rclone make other requests between two files.
 */
export class GroupQueue<T extends { readonly sizeBytes: number }> {
  readonly #ports: GroupQueuePorts;
  readonly #run: (group: readonly T[]) => Promise<void>;
  readonly #lanes = new Map<string, Lane<T>>();

  /** `run` processes one group. It must handle its own errors, and never reject. */
  constructor(ports: GroupQueuePorts, run: (group: readonly T[]) => Promise<void>) {
    this.#ports = ports;
    this.#run = run;
  }

  /** Queues an item. Items are only grouped with other items that have the same key. */
  add(key: string, item: T, limits: GroupLimits): void {
    const lane = this.#lanes.get(key);
    if (lane === undefined)
      return void this.#drain(key, { waiting: [item], waitingBytes: item.sizeBytes, addedCount: 0 });
    if (lane.waiting.length >= limits.itemsMax || lane.waitingBytes + item.sizeBytes > limits.bytesMax)
      void this.#start(lane);
    lane.waiting.push(item);
    lane.waitingBytes += item.sizeBytes;
    lane.addedCount++;
    lane.onAdded?.();
  }

  async #drain(key: string, lane: Lane<T>): Promise<void> {
    const { clock } = this.#ports;
    this.#lanes.set(key, lane);
    while (lane.waiting.length > 0) {
      const senderCount = lane.waiting.length;
      const startedAtMs = clock.monotonicMs();
      await this.#within(waitMsMax, this.#start(lane));
      const gatherMs = Math.min(gatherMsMax, clock.monotonicMs() - startedAtMs);
      const wantedCount = lane.addedCount + Math.min(senderCount, gatheredItemsMax - lane.waiting.length);
      if (lane.waiting.length === 0) await this.#within(gatherMsMax, untilAdded(lane, lane.addedCount + 1));
      if (lane.waiting.length > 0 && lane.addedCount < wantedCount)
        await this.#within(gatherMs, untilAdded(lane, wantedCount));
    }
    this.#lanes.delete(key);
  }

  async #within(timeoutMs: number, work: Promise<void>): Promise<void> {
    const overdue = Promise.withResolvers<void>();
    const timer = this.#ports.timers.after(timeoutMs, overdue.resolve);
    await Promise.race([work, overdue.promise]);
    timer.cancel();
  }

  #start(lane: Lane<T>): Promise<void> {
    lane.waitingBytes = 0;
    return this.#run(lane.waiting.splice(0));
  }
}

function untilAdded<T>(lane: Lane<T>, addedCount: number): Promise<void> {
  return new Promise((resolve) => {
    lane.onAdded = () => {
      if (lane.addedCount === addedCount) resolve();
    };
  });
}

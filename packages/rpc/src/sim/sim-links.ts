import { HoldfastError } from "@holdfast/base";
import type { Scheduler, SeededRandom } from "@holdfast/runtime/sim";

/** The quality of the network link from one machine to another. */
export interface SimLinkQuality {
  /** The range of the delay, in ms. Delays are distributed uniformly within it. */
  readonly delayMs: readonly [min: number, max: number];
  /** The sender's bandwidth, which all of its messages share. */
  readonly bytesPerMs: number;
  /** The probability that a message breaks the connection, which ends all calls on that connection. */
  readonly breakProbability: number;
}

/** An ordered sequence of messages from one machine to another. */
export interface SimLane {
  readonly source: string;
  readonly target: string;
  /** The lane's direction, in the form "source>target". */
  readonly direction: string;
  readonly label: string;
  /** Arrival time of the newest message. */
  lastArrivalMs: number;
  /** Messages that wait for the end of a partition. */
  readonly held: (() => void)[];
}

/** Creates an empty lane. `label` identifies the lane's events in the scheduler's trace. */
export function createLane(source: string, target: string, label: string): SimLane {
  const way = direction(source, target);
  return { source, target, direction: way, label: `net ${way} ${label}`, lastArrivalMs: 0, held: [] };
}

/** Simulates delay, bandwidth and partitions between machines. */
export class SimLinks {
  readonly #scheduler: Scheduler;
  readonly #random: SeededRandom;
  /** When each blocked direction was blocked, in ms. */
  readonly #blocked = new Map<string, number>();
  readonly #qualities = new Map<string, SimLinkQuality>();
  #default: SimLinkQuality = { delayMs: [0.05, 0.5], bytesPerMs: 1_000_000, breakProbability: 0 };
  readonly #lanes = new Set<SimLane>();
  /** The time at which each machine will have finished sending its queued data, in ms. */
  readonly #lineFreeAtMs = new Map<string, number>();
  readonly #onBreak: (left: string, right: string) => void;

  constructor(scheduler: Scheduler, random: SeededRandom, onBreak: (left: string, right: string) => void) {
    this.#scheduler = scheduler;
    this.#random = random;
    this.#onBreak = onBreak;
  }

  setDefaultQuality(quality: Partial<SimLinkQuality>): void {
    this.#default = { ...this.#default, ...quality };
  }

  setQuality(source: string, target: string, quality: Partial<SimLinkQuality>): void {
    this.#qualities.set(direction(source, target), { ...this.#qualityOf(source, target), ...quality });
  }

  isBlocked(source: string, target: string): boolean {
    return this.#blocked.has(direction(source, target));
  }

  block(source: string, target: string): void {
    if (source !== target && !this.isBlocked(source, target))
      this.#blocked.set(direction(source, target), this.#scheduler.nowMs);
  }

  /** Returns the time at which a direction was blocked, or undefined if it is not blocked. */
  blockedSinceMs(source: string, target: string): number | undefined {
    return this.#blocked.get(direction(source, target));
  }

  /** Unblocks one direction. Held messages arrive in order, after one network delay. */
  unblock(source: string, target: string): void {
    if (!this.#blocked.delete(direction(source, target))) return;
    for (const lane of [...this.#lanes]) {
      if (lane.source !== source || lane.target !== target) continue;
      // New messages wait until the held ones have arrived.
      this.#scheduler.schedule(this.drawDelayMs(source, target), `resumed ${lane.label}`, () => {
        if (this.isBlocked(source, target)) return;
        this.#lanes.delete(lane);
        for (const arrive of lane.held.splice(0)) arrive();
      });
    }
  }

  /**
   * Sends a message, and calls `arrive` once its delay and transmission time have passed. The messages of a lane arrive
   * in order.
   */
  send(lane: SimLane, sizeBytes: number, arrive: () => void): void {
    const quality = this.#qualities.get(lane.direction) ?? this.#default;
    const nowMs = this.#scheduler.nowMs;
    const sentAtMs = Math.max(nowMs, this.#lineFreeAtMs.get(lane.source) ?? 0) + sizeBytes / quality.bytesPerMs;
    this.#lineFreeAtMs.set(lane.source, sentAtMs);
    const delayMs = sentAtMs - nowMs + this.#random.between(...quality.delayMs);
    lane.lastArrivalMs = Math.max(lane.lastArrivalMs, nowMs + delayMs);
    const isBreaking = quality.breakProbability > 0 && this.#random.chance(quality.breakProbability);
    const atOtherEnd = (): void => {
      if (this.#blocked.has(lane.direction) || lane.held.length > 0) {
        lane.held.push(arrive);
        this.#lanes.add(lane);
      } else if (isBreaking) {
        this.#onBreak(lane.source, lane.target);
      } else {
        arrive();
      }
    };
    this.#scheduler.schedule(lane.lastArrivalMs - nowMs, lane.label, atOtherEnd, sizeBytes);
  }

  /** Draws a random network delay, for an event that does not travel in a lane. */
  drawDelayMs(source: string, target: string): number {
    return this.#random.between(...this.#qualityOf(source, target).delayMs);
  }

  #qualityOf(source: string, target: string): SimLinkQuality {
    return this.#qualities.get(direction(source, target)) ?? this.#default;
  }
}

/** The error of all calls on a broken connection. */
export function brokenConnection(peer: string): HoldfastError {
  return new HoldfastError(
    "unavailable",
    `the connection to ${peer} broke; the request may or may not have been carried out`,
  );
}

function direction(source: string, target: string): string {
  return `${source}>${target}`;
}

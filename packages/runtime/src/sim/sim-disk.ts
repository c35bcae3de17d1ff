import { HoldfastError } from "@holdfast/base";
import type { Scheduler } from "./scheduler.ts";
import type { SeededRandom } from "./seeded-random.ts";
import { SimDiskData } from "./sim-disk-data.ts";
import type { SimInode } from "./sim-inode.ts";

/** The capacity and latencies of a simulated disk. All durations are in virtual milliseconds. */
export interface SimDiskOptions {
  readonly capacityBytes?: number;
  /** The range for the duration of any operation. The default is 0.02 to 0.1. */
  readonly operationMs?: readonly [min: number, max: number];
  /** The range for the additional duration of a sync. The default is 0.2 to 2. */
  readonly syncMs?: readonly [min: number, max: number];
  /**
   * The time to transfer one MiB. The default is 0.5. Transfers run one after another, so all users of the disk share
   * its bandwidth.
   */
  readonly perMiBMs?: number;
}

/** A process that uses the disk. A dead process no longer receives the results of its operations. */
export interface DiskUser {
  readonly name: string;
  readonly isAlive: boolean;
  /** Runs a callback in this process; see `SimProcess.enter`. */
  enter(callback: () => void): void;
}

/** The factors that make an operation slower than the minimum. */
export interface Cost {
  readonly isSync?: boolean;
  readonly bytes?: number;
}

interface Operation {
  readonly user: DiskUser;
  /** Applies the operation. The returned function reports the result to the process. */
  readonly finish: () => () => void;
  readonly effect: () => unknown;
}

/**
 * The disk of a simulated machine. It survives its processes, loses unsynced data in a power cut, and can be made to
 * fail.
 */
export class SimDisk {
  readonly data = new SimDiskData();
  /** The factor by which all latencies are multiplied. */
  slowness = 1;
  /** Additional duration of every sync, in ms. */
  syncStallMs = 0;
  /** The space that other applications occupy. Set it to simulate a full disk. */
  foreignBytes = 0;
  /** If true, every operation fails with `diskFailed`. */
  isFailed = false;
  /** The number of upcoming syncs that fail with `diskFailed` and lose their data. */
  failingSyncCount = 0;
  /** If true, all operations fail after a failed sync, as on a file system that became read-only. */
  failsAfterSyncFault = false;
  readonly name: string;
  readonly #scheduler: Scheduler;
  readonly #random: SeededRandom;
  readonly #options: Required<SimDiskOptions>;
  readonly #inFlight = new Set<Operation>();
  readonly #lockOwners = new Map<string, DiskUser>();
  #stalled: Operation[] | undefined;
  /** When the last queued transfer will end. */
  #busyUntilMs = 0;

  constructor(name: string, scheduler: Scheduler, random: SeededRandom, options: SimDiskOptions = {}) {
    this.name = name;
    this.#scheduler = scheduler;
    this.#random = random;
    this.#options = {
      capacityBytes: options.capacityBytes ?? 1024 ** 3,
      operationMs: options.operationMs ?? [0.02, 0.1],
      syncMs: options.syncMs ?? [0.2, 2],
      perMiBMs: options.perMiBMs ?? 0.5,
    };
  }

  get capacityBytes(): number {
    return this.#options.capacityBytes;
  }

  /** Delays all operations until `resume`. */
  stall(): void {
    this.#stalled ??= [];
  }

  /** Completes the delayed operations. */
  resume(): void {
    const waiting = this.#stalled ?? [];
    this.#stalled = undefined;
    for (const operation of waiting) this.#complete(operation);
  }

  /** Flips one bit of a file. Errors: `notFound`. */
  corrupt(path: string, positionBytes: number): void {
    this.data.file(path).flipBit(positionBytes);
  }

  /**
   * Handles the death of a process. For each operation that the process had in progress, a random choice decides
   * whether it takes effect.
   */
  abandon(user: DiskUser): void {
    for (const operation of [...this.#inFlight]) {
      if (operation.user !== user) continue;
      this.#inFlight.delete(operation);
      if (this.#random.chance(0.5)) continue;
      try {
        operation.effect();
      } catch (error) {
        // An expected error is ignored, because the process is no longer there to receive it. Any other error is a bug
        // in the simulator.
        if (!(error instanceof HoldfastError)) throw error;
      }
    }
  }

  /** Loses a random part of the unsynced changes. All processes must have ended first. */
  powerCut(): void {
    this.#stalled = undefined;
    this.data.powerCut(this.#random);
  }

  /** Locks a folder unless a living process has locked it. Errors: `precondition`, `notFound`. */
  lock(path: string, user: DiskUser): void {
    if (this.data.stat(path) === undefined) throw new HoldfastError("notFound", `there is no ${path}`);
    if (this.#lockOwners.get(path)?.isAlive === true) {
      throw new HoldfastError(
        "precondition",
        `${path} is in use by another process; nothing was changed. Stop that process first`,
      );
    }
    this.#lockOwners.set(path, user);
  }

  unlock(path: string, user: DiskUser): void {
    if (this.#lockOwners.get(path) === user) this.#lockOwners.delete(path);
  }

  /** Applies `effect` after the latency of an operation. If the process has died, the promise never settles. */
  operate<T>(user: DiskUser, label: string, cost: Cost, effect: () => T): Promise<T> {
    return new Promise<T>((resolve, reject) => {
      if (!user.isAlive) return;
      const operation: Operation = {
        user,
        effect,
        finish: () => {
          try {
            if (this.isFailed)
              throw new HoldfastError("diskFailed", `the disk of ${this.name} failed; unsynced data may be lost`);
            const value = effect();
            return () => resolve(value);
          } catch (error) {
            return () => reject(error instanceof Error ? error : new Error(String(error)));
          }
        },
      };
      this.#inFlight.add(operation);
      this.#scheduler.schedule(this.#latencyMs(cost), `disk ${user.name} ${label}`, () => this.#complete(operation));
    });
  }

  /** Throws `diskFailed` for a sync, and counts `failingSyncCount` down, unless that count is already 0. */
  takeSyncFault(inode: SimInode | undefined): void {
    if (this.failingSyncCount === 0) return;
    this.failingSyncCount--;
    if (this.failsAfterSyncFault) this.isFailed = true;
    inode?.failSync();
    throw new HoldfastError("diskFailed", `the disk of ${this.name} failed a sync; unsynced data may be lost`);
  }

  /** Writes data. If the disk is full, it writes a random prefix and throws `noSpace`. */
  put(inode: SimInode, bytes: Uint8Array, positionBytes: number): void {
    const growthBytes = Math.max(0, positionBytes + bytes.length - inode.sizeBytes);
    if (growthBytes > 0 && growthBytes > this.freeBytes()) {
      inode.write(bytes.subarray(0, this.#random.integer(bytes.length)), positionBytes);
      throw new HoldfastError("noSpace", `the disk of ${this.name} is full; free some space`);
    }
    inode.write(bytes, positionBytes);
  }

  freeBytes(): number {
    return Math.max(0, this.#options.capacityBytes - this.data.usedBytes() - this.foreignBytes);
  }

  #complete(operation: Operation): void {
    if (!this.#inFlight.has(operation)) return;
    if (this.#stalled !== undefined) {
      this.#stalled.push(operation);
      return;
    }
    this.#inFlight.delete(operation);
    operation.user.enter(operation.finish());
  }

  #latencyMs(cost: Cost): number {
    const { operationMs, syncMs, perMiBMs } = this.#options;
    const sync = cost.isSync === true ? this.#random.between(...syncMs) + this.syncStallMs / this.slowness : 0;
    const nowMs = this.#scheduler.nowMs;
    const transferMs = ((cost.bytes ?? 0) / 1024 ** 2) * perMiBMs * this.slowness;
    const startMs = Math.max(nowMs, this.#busyUntilMs);
    if (transferMs > 0) this.#busyUntilMs = startMs + transferMs;
    const waitMs = transferMs > 0 ? startMs + transferMs - nowMs : 0;
    return waitMs + (this.#random.between(...operationMs) + sync) * this.slowness;
  }
}

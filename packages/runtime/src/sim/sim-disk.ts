import { HoldfastError, sumOf } from "@holdfast/base";
import type { Disk, DiskFile } from "../ports/disk.ts";
import type { Scheduler } from "./scheduler.ts";
import type { SeededRandom } from "./seeded-random.ts";
import { SimDiskData } from "./sim-disk-data.ts";
import type { SimInode } from "./sim-inode.ts";

/** Capacity and latencies; ms are virtual time. */
export interface SimDiskOptions {
  readonly capacityBytes?: number;
  /** Duration of any operation. Default 0.02 to 0.1. */
  readonly operationMs?: readonly [min: number, max: number];
  /** Additional duration of a sync. Default 0.2 to 2. */
  readonly syncMs?: readonly [min: number, max: number];
  /** Duration per MiB. Transfers run one after another, so all users of the disk share its speed. Default 0.5. */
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
interface Cost {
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
  /** Multiplies all latencies. */
  slowness = 1;
  /** Additional duration of every sync, in ms. */
  syncStallMs = 0;
  /** Space used by something else, to simulate a full disk. */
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
        // The process is dead, so refusals do not matter. Other errors are bugs of the simulator.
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

  /** Makes a sync fail if `failingSyncCount` says so. */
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

/** The `Disk` port of one process. */
export function createSimDiskView(disk: SimDisk, user: DiskUser): Disk {
  const data = disk.data;
  const run = <T>(label: string, effect: () => T): Promise<T> => disk.operate(user, label, {}, effect);
  return {
    open: (path, mode) =>
      run(`open ${path}`, () => {
        const isNew =
          mode === "create" || mode === "createUncached" || (mode === "openOrCreate" && data.stat(path) === undefined);
        return new SimFile(disk, user, path, isNew ? data.create(path) : data.file(path));
      }),
    createDurably: async (path, parts) => {
      const file = await run(`open ${path}`, () => new SimFile(disk, user, path, data.create(path)));
      await file.writePartsDurably(parts, 0);
    },
    overwriteDurably: async (path, parts) => {
      const file = await run(`open ${path}`, () => new SimFile(disk, user, path, data.file(path)));
      await file.writePartsDurably(parts, 0);
    },
    readFile: (path) =>
      run(`read ${path}`, () => {
        const inode = data.file(path);
        return inode.read(0, inode.sizeBytes);
      }),
    rename: (source, target) => run(`rename ${source} ${target}`, () => data.rename(source, target)),
    link: (source, target) => run(`link ${source} ${target}`, () => data.link(source, target)),
    remove: (path) => run(`remove ${path}`, () => data.remove(path)),
    makeDirectory: (path) => run(`mkdir ${path}`, () => data.makeDirectory(path)),
    list: (path) => run(`list ${path}`, () => data.list(path)),
    stat: (path) => run(`stat ${path}`, () => data.stat(path)),
    syncDirectory: (path) =>
      disk.operate(user, `syncdir ${path}`, { isSync: true }, () => {
        disk.takeSyncFault(undefined);
        data.syncDirectory(path);
      }),
    lockDirectory: async (path) => {
      await run(`lock ${path}`, () => disk.lock(path, user));
      return { release: async () => disk.unlock(path, user) };
    },
    space: () =>
      run("space", () => ({ totalBytes: disk.capacityBytes, freeBytes: disk.freeBytes(), fileSystemId: disk.name })),
  };
}

class SimFile implements DiskFile {
  readonly #disk: SimDisk;
  readonly #user: DiskUser;
  readonly #path: string;
  readonly #inode: SimInode;
  #isClosed = false;

  constructor(disk: SimDisk, user: DiskUser, path: string, inode: SimInode) {
    this.#disk = disk;
    this.#user = user;
    this.#path = path;
    this.#inode = inode;
  }

  write(bytes: Uint8Array, positionBytes: number): Promise<void> {
    return this.#run("write", { bytes: bytes.length }, () => this.#disk.put(this.#inode, bytes, positionBytes));
  }

  writeParts(parts: readonly Uint8Array[], positionBytes: number): Promise<void> {
    const lengthBytes = sumOf(parts, (part) => part.length);
    return this.#run("write", { bytes: lengthBytes }, () => {
      let position = positionBytes;
      for (const part of parts) {
        this.#disk.put(this.#inode, part, position);
        position += part.length;
      }
    });
  }

  /** The write and the sync are separate operations, so that a simulated crash can happen between them. */
  async writePartsDurably(parts: readonly Uint8Array[], positionBytes: number): Promise<void> {
    await this.writeParts(parts, positionBytes);
    await this.syncData();
  }

  read(positionBytes: number, lengthBytes: number, buffer?: Uint8Array): Promise<Uint8Array> {
    return this.#run("read", { bytes: lengthBytes }, () => {
      const bytes = this.#inode.read(positionBytes, lengthBytes);
      buffer?.set(bytes);
      return buffer?.subarray(0, bytes.length) ?? bytes;
    });
  }

  syncData(): Promise<void> {
    return this.#run("sync", { isSync: true }, () => {
      this.#disk.takeSyncFault(this.#inode);
      this.#inode.sync();
    });
  }

  truncate(sizeBytes: number): Promise<void> {
    return this.#run("truncate", {}, () => this.#inode.truncate(sizeBytes));
  }

  size(): Promise<number> {
    return this.#run("size", {}, () => this.#inode.sizeBytes);
  }

  close(): Promise<void> {
    if (this.#isClosed) return Promise.resolve();
    const closed = this.#run("close", {}, () => undefined);
    this.#isClosed = true;
    return closed;
  }

  #run<T>(verb: string, cost: Cost, effect: () => T): Promise<T> {
    if (this.#isClosed)
      return Promise.reject(new HoldfastError("precondition", `cannot ${verb} ${this.#path}: the file was closed`));
    return this.#disk.operate(this.#user, `${verb} ${this.#path}`, cost, effect);
  }
}

import { assert } from "@holdfast/base";
import { MemoryStoreData } from "./memory-store.ts";
import type { Scheduler } from "./scheduler.ts";
import type { SeededRandom } from "./seeded-random.ts";
import { SimDisk, type SimDiskOptions } from "./sim-disk.ts";
import { SimProcess } from "./sim-process.ts";

/** A simulated machine. Its disk, stores and clock survive its processes. */
export class SimMachine {
  readonly name: string;
  readonly disk: SimDisk;
  /** Added to the wall clock. Change it to make the clock jump. */
  wallOffsetMs = 0;
  /** Speed of the clock and the timers; 1 = exact. Change it only while no process runs. */
  clockRate = 1;
  /** How often the disk was replaced. */
  wipeCount = 0;
  readonly #scheduler: Scheduler;
  readonly #random: SeededRandom;
  readonly #stores = new Map<string, MemoryStoreData>();
  readonly #processes = new Set<SimProcess>();
  #startCount = 0;

  constructor(name: string, scheduler: Scheduler, random: SeededRandom, options?: SimDiskOptions) {
    this.name = name;
    this.#scheduler = scheduler;
    this.#random = random;
    this.disk = new SimDisk(name, scheduler, random.fork("disk"), options);
  }

  startProcess(): SimProcess {
    this.#startCount++;
    const random = this.#random.fork(`process ${this.#startCount}`);
    const process = new SimProcess({ machine: this, scheduler: this.#scheduler, random, ordinal: this.#startCount });
    this.#processes.add(process);
    process.onEnd(() => this.#processes.delete(process));
    return process;
  }

  /** Running processes, oldest first. */
  processes(): readonly SimProcess[] {
    return [...this.#processes];
  }

  /** Returns the data of the store at a path; creates it on first use. */
  store(path: string): MemoryStoreData {
    let store = this.#stores.get(path);
    if (store === undefined) {
      store = new MemoryStoreData();
      this.#stores.set(path, store);
    }
    return store;
  }

  /** Deletes the store at a path, if there is one. */
  removeStore(path: string): void {
    this.#stores.delete(path);
  }

  /** Pauses all processes, like SIGSTOP. */
  pause(): void {
    for (const process of this.#processes) process.pause();
  }

  resume(): void {
    for (const process of this.#processes) process.resume();
  }

  /** Kills all processes and loses unsynced data. */
  powerCut(): void {
    for (const process of this.processes()) process.crash();
    assert(this.#processes.size === 0, "a power cut leaves no process");
    this.disk.powerCut();
    for (const store of this.#stores.values()) store.powerCut((count) => this.#random.integer(count + 1));
  }

  /** Replaces the disk by an empty one. */
  wipe(): void {
    assert(this.#processes.size === 0, "a disk is changed while the machine is off");
    this.wipeCount++;
    this.disk.data.wipe();
    this.#stores.clear();
  }
}

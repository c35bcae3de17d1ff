import { Scheduler } from "./scheduler.ts";
import { createSeededRandom, type SeededRandom } from "./seeded-random.ts";
import type { SimDiskOptions } from "./sim-disk.ts";
import { SimMachine } from "./sim-machine.ts";

/** A simulation with virtual time and simulated machines. All of its random choices are derived from one seed. */
export interface SimWorld {
  readonly seed: number | string;
  readonly scheduler: Scheduler;
  /** The random numbers for the test itself, which are independent of the simulated processes' random numbers. */
  readonly random: SeededRandom;
  /** Returns the virtual time since the start of the simulation, in ms. */
  nowMs(): number;
  /** Returns the machine with that name; creates it on first use. */
  machine(name: string, options?: SimDiskOptions): SimMachine;
  /** All machines in order of creation. */
  machines(): readonly SimMachine[];
  /** Runs all events due within `durationMs`. */
  runFor(durationMs: number): Promise<void>;
  /** Runs until the condition is true; returns false after `limitMs`. */
  runUntil(condition: () => boolean, limitMs: number): Promise<boolean>;
  /** Runs until the promise settles and returns its result. Fails after `limitMs`. */
  settle<T>(promise: Promise<T>, limitMs: number): Promise<T>;
  /** Returns a hash of all events so far. Identical runs have the same hash. */
  traceHash(): string;
}

/** Creates an empty world. The same seed and the same calls always give the same run. */
export function createSimWorld(seed: number | string): SimWorld {
  const scheduler = new Scheduler();
  const root = createSeededRandom(seed);
  const machines = new Map<string, SimMachine>();
  return {
    seed,
    scheduler,
    random: root.fork("test"),
    nowMs: () => scheduler.nowMs,
    machine: (name, options) => {
      const machine = machines.get(name) ?? new SimMachine(name, scheduler, root.fork(`machine ${name}`), options);
      machines.set(name, machine);
      return machine;
    },
    machines: () => [...machines.values()],
    runFor: (durationMs) => scheduler.runFor(durationMs),
    runUntil: (condition, limitMs) => scheduler.runUntil(condition, limitMs),
    settle: (promise, limitMs) => settle(scheduler, promise, limitMs),
    traceHash: () => scheduler.traceHash,
  };
}

async function settle<T>(scheduler: Scheduler, promise: Promise<T>, limitMs: number): Promise<T> {
  let isSettled = false;
  const mark = (): void => void (isSettled = true);
  promise.then(mark, mark);
  if (!(await scheduler.runUntil(() => isSettled, limitMs))) {
    throw new Error(`the promise did not settle within ${limitMs} ms of virtual time (now ${scheduler.nowMs})`);
  }
  return promise;
}

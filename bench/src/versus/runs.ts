/** Repeats a comparison with new stores: it starts them, measures them at rest and under load, and deletes them. */
import { mkdtempDisposable } from "node:fs/promises";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { percentile } from "@holdfast/tests-harness";
import { type Memory, memoryOf, processTree } from "@holdfast/tests-harness/processes";
import type { Network } from "./network.ts";
import { type Place, requireRoom, type Store } from "./store.ts";
import { type Contestant, type Figures, runByTurns, warmUp, watchIdle } from "./turns.ts";
import type { Workload } from "./workloads.ts";

/** All measurements of a store, from start to shutdown. */
export interface StoreRun extends Pick<Store, "name" | "description"> {
  readonly processCount: number;
  /** By `Workload.what`. */
  readonly figures: ReadonlyMap<string, Figures>;
  /** The reason for each round that was repeated. */
  readonly repetitions: readonly string[];
  /** Only the last run has this figure, and only if it was requested. */
  readonly rest?: Memory & { readonly cpuPercent: number };
  /** Undefined if it was not requested, or has not been measured yet. */
  readonly memoryAfterLoad?: Memory;
}

/** The results of several runs. Every run lists the same stores in the same order, starting with this build. */
export type Runs = readonly (readonly StoreRun[])[];

export interface Comparison {
  readonly starts: readonly ((place: Place) => Promise<Store>)[];
  readonly workloads: readonly Workload[];
  readonly network: Network | undefined;
  /** The folder for the stores' data. */
  readonly folder: string;
  readonly runCount: number;
  /** Multiplies the waiting times and the disk space that is required. */
  readonly scale: number;
  readonly measuresRest: boolean;
  readonly measuresMemoryAfterLoad: boolean;
  /** Called whenever there are new results. */
  readonly onProgress?: (runs: Runs) => Promise<void>;
}

/** The number of bytes that one store writes during a run, plus a margin. */
const storeBytesMax = 6e9;
/** How long new stores are left alone before they count as being at rest, and how long they are then watched. */
const [restMs, restWatchMs] = [120_000, 60_000];
const afterLoadMs = 120_000;

/**
 * Runs a comparison. To save time, the next run's stores start and warm up while the previous run's stores wait for
 * their last memory measurement. No workload is measured until those stores have been deleted. During the last run's
 * wait, new stores are measured at rest.
 */
export async function runComparison(comparison: Comparison): Promise<Runs> {
  const { workloads, network, runCount, scale, onProgress } = comparison;
  const direct = workloads.filter(({ roundTripMs }) => roundTripMs === undefined);
  const delayed = workloads.filter(({ roundTripMs }) => roundTripMs !== undefined);
  const runs: (readonly StoreRun[])[] = [];
  const addResults = async (number: number, results: readonly Partial<StoreRun>[]): Promise<void> => {
    runs[number] = (runs[number] ?? []).map((result, position) => ({ ...result, ...results[position] }));
    await onProgress?.(runs);
  };
  await using cleanup = new AsyncDisposableStack();
  let previousRun = Promise.resolve();
  for (let number = 0; number < runCount; number++) {
    const log = (text: string): void =>
      console.error(`${new Date().toISOString().slice(11, 19)} run ${number + 1} of ${runCount}: ${text}`);
    const running = cleanup.use(new AsyncDisposableStack());
    const [{ contestants, preparationMs }] = await Promise.all([prepare(comparison, running, log), previousRun]);
    const stores = contestants.map(({ store }) => store);
    await requireRoom(stores.length * storeBytesMax * scale);
    await learnIdleShares(contestants, scale);
    log("measuring");
    await runByTurns(contestants, direct, network);
    // The workloads with a delay send only a few requests, so they do not count as load.
    const waitEndMs = performance.now() + (comparison.measuresMemoryAfterLoad ? afterLoadMs * scale : 0);
    await runByTurns(contestants, delayed, network);
    runs.push(contestants.map(resultOf));
    await onProgress?.(runs);
    const finish = async (): Promise<void> => {
      if (comparison.measuresMemoryAfterLoad) {
        await delayUntil(waitEndMs);
        await addResults(
          number,
          stores.map((store) => ({ memoryAfterLoad: memoryOfMachines(store) })),
        );
      }
      for (const store of stores) await store.verify?.();
      await running.disposeAsync();
      log("finished");
    };
    previousRun = finish();
    if (!comparison.measuresMemoryAfterLoad) await previousRun;
    // The next warm-up should end when the wait ends, because a store that has been idle for long is no longer warm.
    else if (number < runCount - 1) await Promise.race([previousRun, delayUntil(waitEndMs - preparationMs)]);
  }
  const addRest = async (): Promise<void> => {
    if (comparison.measuresRest) await addResults(runCount - 1, await measureRest(comparison));
  };
  await Promise.all([previousRun, addRest()]);
  return runs;
}

async function prepare(comparison: Comparison, cleanup: AsyncDisposableStack, log: (text: string) => void) {
  const startedAtMs = performance.now();
  log("starting the stores");
  const stores = await startStores(comparison, cleanup);
  log("warming up");
  const contestants = await warmUp(stores, comparison.workloads);
  return { contestants, preparationMs: performance.now() - startedAtMs };
}

async function startStores({ starts, folder }: Comparison, cleanup: AsyncDisposableStack): Promise<readonly Store[]> {
  const own = cleanup.use(await mkdtempDisposable(path.join(folder, "run-")));
  const stores: Store[] = [];
  for (const start of starts) stores.push(await start({ folder: path.join(own.path, String(stores.length)), cleanup }));
  return stores;
}

/** Returns the results of a store. */
export function resultOf({ store: { name, description, pids }, figures, repetitions }: Contestant): StoreRun {
  return { name, description, figures, repetitions, processCount: processTree(pids).length };
}

function delayUntil(timeMs: number): Promise<void> {
  return delay(Math.max(0, timeMs - performance.now()));
}

async function measureRest(comparison: Comparison): Promise<readonly Pick<StoreRun, "rest">[]> {
  await using cleanup = new AsyncDisposableStack();
  const stores = await startStores(comparison, cleanup);
  await delay(restMs * comparison.scale);
  const shares = await watchIdle(stores, restWatchMs * comparison.scale);
  return stores.map((store, at) => ({ rest: { ...memoryOfMachines(store), cpuPercent: 100 * (shares[at] ?? 0) } }));
}

/**
 * Sets each contestant's `idleShare`. It takes the median of three periods, because a store may still be finishing the
 * work of its warm-up.
 */
export async function learnIdleShares(contestants: readonly Contestant[], scale: number): Promise<void> {
  const stores = contestants.map(({ store }) => store);
  const periods: (readonly number[])[] = [];
  while (periods.length < 3) periods.push(await watchIdle(stores, Math.max(500, 1000 * scale)));
  for (const [at, contestant] of contestants.entries())
    contestant.idleShare = percentile(
      periods.map((shares) => shares[at] ?? 0),
      0.5,
    );
}

/** Real machines cannot share the pages of a program, so each machine is measured separately. */
function memoryOfMachines({ pids }: Store): Memory {
  const machines = pids.map((pid) => memoryOf([pid]));
  const sum = (key: keyof Memory): number => machines.reduce((total, memory) => total + memory[key], 0);
  return { mebibytes: sum("mebibytes"), rssMebibytes: sum("rssMebibytes") };
}

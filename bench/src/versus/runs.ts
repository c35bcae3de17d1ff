/** Repeats a comparison with new stores: it starts them, measures them at rest and under load, and deletes them. */
import { rm } from "node:fs/promises";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { type Memory, memoryOf, processTree } from "../process-tree.ts";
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
  /** Undefined if it was not requested. */
  readonly rest: (Memory & { readonly cpuPercent: number }) | undefined;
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
const restMs = 10_000;
const afterLoadMs = 120_000;

/**
 * Runs a comparison. To save time, the next run's stores start and warm up while the previous run's stores wait for
 * their last memory measurement. No workload is measured until those stores have been deleted.
 */
export async function runComparison(comparison: Comparison): Promise<Runs> {
  const { workloads, network, scale, onProgress } = comparison;
  const runs: (readonly StoreRun[])[] = [];
  await using cleanup = new AsyncDisposableStack();
  let previousRun = Promise.resolve();
  for (let number = 0; number < comparison.runCount; number++) {
    const log = (text: string): void =>
      console.error(`${new Date().toISOString().slice(11, 19)} run ${number + 1} of ${comparison.runCount}: ${text}`);
    const running = cleanup.use(new AsyncDisposableStack());
    const prepare = async () => {
      log(`starting ${comparison.starts.length} stores`);
      const stores = await startStores(comparison, {
        folder: path.join(comparison.folder, `run-${number}`),
        cleanup: running,
      });
      const rests = comparison.measuresRest ? await watchRest(stores, restMs * scale) : [];
      log("warming up");
      return { stores, rests, contestants: await warmUp(stores, workloads) };
    };
    const [{ stores, rests, contestants }] = await Promise.all([prepare(), previousRun]);
    await requireRoom(stores.length * storeBytesMax * scale);
    await learnIdleShares(contestants, scale);
    log("measuring");
    await runByTurns(
      contestants,
      workloads.filter(({ roundTripMs }) => roundTripMs === undefined),
      network,
    );
    // The workloads with a delay send only a few requests, so they do not count as load.
    const afterLoad = comparison.measuresMemoryAfterLoad ? delay(afterLoadMs * scale) : undefined;
    await runByTurns(
      contestants,
      workloads.filter(({ roundTripMs }) => roundTripMs !== undefined),
      network,
    );
    const results = contestants.map(({ store: { name, description, pids }, figures, repetitions }, position) => ({
      name,
      description,
      figures,
      repetitions,
      processCount: processTree(pids).length,
      rest: rests[position],
    }));
    runs[number] = results;
    await onProgress?.(runs);
    const finish = async (): Promise<void> => {
      if (afterLoad !== undefined) {
        await afterLoad;
        runs[number] = results.map((result, at) => ({
          ...result,
          memoryAfterLoad: memoryOfMachines(stores[at] as Store),
        }));
        await onProgress?.(runs);
      }
      for (const store of stores) await store.verify?.();
      await running.disposeAsync();
      log("finished");
    };
    previousRun = finish();
    if (afterLoad === undefined) await previousRun;
  }
  await previousRun;
  return runs;
}

async function startStores({ starts }: Comparison, { folder, cleanup }: Place): Promise<readonly Store[]> {
  cleanup.defer(() => rm(folder, { recursive: true, force: true }));
  const stores: Store[] = [];
  for (const start of starts) stores.push(await start({ folder: path.join(folder, String(stores.length)), cleanup }));
  return stores;
}

async function watchRest(stores: readonly Store[], durationMs: number): Promise<readonly StoreRun["rest"][]> {
  // Work that is left over from the start must not count as idle load.
  await delay(durationMs);
  const shares = await watchIdle(stores, durationMs);
  return stores.map((store, position) => ({ ...memoryOfMachines(store), cpuPercent: 100 * (shares[position] ?? 0) }));
}

/** Takes the quietest of three periods, because a store may still be finishing the work of its warm-up. */
async function learnIdleShares(contestants: readonly Contestant[], scale: number): Promise<void> {
  const stores = contestants.map(({ store }) => store);
  const periods: (readonly number[])[] = [];
  while (periods.length < 3) periods.push(await watchIdle(stores, Math.max(500, 1000 * scale)));
  for (const [at, contestant] of contestants.entries())
    contestant.idleShare = Math.min(...periods.map((shares) => shares[at] ?? 0));
}

/** Real machines cannot share the pages of a program, so each machine is measured separately. */
function memoryOfMachines({ pids }: Store): Memory {
  const machines = pids.map((pid) => memoryOf([pid]));
  const sum = (key: keyof Memory): number => machines.reduce((total, memory) => total + memory[key], 0);
  return { mebibytes: sum("mebibytes"), rssMebibytes: sum("rssMebibytes") };
}

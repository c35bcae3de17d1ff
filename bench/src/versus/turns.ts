import { execFileSync } from "node:child_process";
import { setTimeout as delay } from "node:timers/promises";
import { percentile } from "@holdfast/tests-conformance";
import { cpuMsOf, type Memory, memoryOf, processTree } from "../process-tree.ts";
import { Connection } from "./connection.ts";
import type { Running } from "./store.ts";
import type { Operation, Workload } from "./workloads.ts";

/** A store's results for one workload. */
export interface Figures {
  /** The median rate over all rounds, in units per second. */
  readonly rate: number;
  /** The median latency over all operations in all rounds. */
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** The store's processor time per unit, including work that it deferred until after the round. */
  readonly cpuMs: number;
  /** The percentage of one core that the client used during the rounds. */
  readonly clientPercent: number;
  /** The percentage of one core that the other stores used during the rounds. */
  readonly othersPercent: number;
}

/** All measurements of a store, from start to shutdown. */
export interface StoreRun extends Pick<Running, "name" | "description"> {
  readonly processCount: number;
  /** By `Workload.what`. */
  readonly figures: ReadonlyMap<string, Figures>;
  /** Undefined if idle measurements were not requested. */
  readonly rest: (Memory & { readonly cpuPercent: number }) | undefined;
  readonly memoryAfter: Memory;
  /** The errors of rounds that were repeated. */
  readonly failures: readonly string[];
}

interface Round {
  readonly durationsMs: readonly number[];
  readonly elapsedMs: number;
  readonly storeCpuMs: number;
  readonly clientCpuMs: number;
  readonly othersCpuMs: number;
}

interface Contestant<Store extends Running = Running> {
  readonly store: Store;
  /** The process ids of the other stores, which are waiting for their turn. */
  readonly otherPids: readonly number[];
  readonly figures: Map<string, Figures>;
  readonly failures: string[];
}

const failuresMax = 5;

/**
 * Measures the newly started stores while they are idle for `restMs`, and then runs each workload on one store after
 * another. If `restMs` is 0, the idle measurement is skipped.
 */
export async function runByTurns<Store extends Running>(
  stores: readonly Store[],
  workloads: readonly Workload<Store>[],
  restMs: number,
): Promise<readonly StoreRun[]> {
  const rests = restMs > 0 ? await watchRest(stores, restMs) : [];
  const contestants = stores.map((store): Contestant<Store> => {
    const otherPids = stores.flatMap(({ pids }) => pids).filter((pid) => !store.pids.includes(pid));
    return { store, otherPids, figures: new Map(), failures: [] };
  });
  for (const workload of workloads) await runWorkload(workload, contestants);
  const runs = contestants.map(({ store: { name, description, pids }, figures, failures }, position) => {
    const processCount = processTree(pids).length;
    return { name, description, processCount, figures, failures, rest: rests[position], memoryAfter: memoryOf(pids) };
  });
  for (const store of stores) await store.verify?.();
  return runs;
}

async function watchRest(stores: readonly Running[], restMs: number): Promise<readonly StoreRun["rest"][]> {
  // Work that is left over from the start must not count as idle load.
  await delay(restMs);
  const beforeMs = stores.map(({ pids }) => cpuMsOf(pids));
  await delay(restMs);
  const usedMs = stores.map(({ pids }, position) => cpuMsOf(pids) - (beforeMs[position] ?? 0));
  return stores.map(({ pids }, position) => ({
    ...memoryOf(pids),
    cpuPercent: (100 * (usedMs[position] ?? 0)) / restMs,
  }));
}

async function runWorkload<Store extends Running>(
  workload: Workload<Store>,
  contestants: readonly Contestant<Store>[],
): Promise<void> {
  const turns: { readonly contestant: Contestant; readonly operation: Operation; readonly rounds: Round[] }[] = [];
  for (const contestant of contestants) {
    turns.push({ contestant, operation: await workload.prepare(contestant.store), rounds: [] });
    await settle(contestant.store);
  }
  for (let number = -workload.warmUpCount; number < workload.roundCount; number++)
    // Every other round goes backwards, so that no store always follows the same one.
    for (const { contestant, operation, rounds } of number % 2 === 0 ? turns : turns.toReversed()) {
      const round = await runRound(workload, contestant, operation);
      if (number >= 0) rounds.push(round);
    }
  for (const { contestant, rounds } of turns) {
    const figures = figuresOf(workload, rounds);
    contestant.figures.set(workload.what, figures);
    console.error(`${workload.what}: ${contestant.store.name}: ${Math.round(figures.rate)} ${workload.unit}/s`);
  }
}

/** Repeats a round in which an operation fails, and notes that for the report. */
async function runRound(workload: Workload<never>, contestant: Contestant, operation: Operation): Promise<Round> {
  const { store, otherPids, failures } = contestant;
  using connections = new DisposableStack();
  const clients: Connection[] = [];
  while (clients.length < workload.clientCount) clients.push(connections.use(await Connection.open(store.origin)));
  const durationsMs: number[] = [];
  const [storeBeforeMs, othersBeforeMs] = [cpuMsOf(store.pids), cpuMsOf(otherPids)];
  const [clientBefore, startedAtMs] = [process.cpuUsage(), performance.now()];
  const runClient = async (connection: Connection): Promise<void> => {
    let nowMs = performance.now();
    do {
      const sentAtMs = nowMs;
      await operation(connection);
      nowMs = performance.now();
      durationsMs.push(nowMs - sentAtMs);
    } while (nowMs - startedAtMs < workload.roundMs);
  };
  const outcomes = await Promise.allSettled(clients.map(runClient));
  const elapsedMs = performance.now() - startedAtMs;
  const { user, system } = process.cpuUsage(clientBefore);
  const othersCpuMs = cpuMsOf(otherPids) - othersBeforeMs;
  const storeCpuMs = (await settle(store)) - storeBeforeMs;
  const failed = outcomes.find((outcome) => outcome.status === "rejected");
  if (failed === undefined)
    return { durationsMs, elapsedMs, storeCpuMs, othersCpuMs, clientCpuMs: (user + system) / 1000 };
  if (failures.push(`${workload.what}: ${String(failed.reason)}`) > failuresMax)
    throw new Error(`${store.name} keeps failing:\n${failures.join("\n")}`);
  return runRound(workload, contestant, operation);
}

/**
 * Waits up to a few seconds until a store is nearly idle, so that its deferred work and unsynced data do not slow down
 * the next store. Returns the processor time that the store had used by the time it became idle.
 */
async function settle({ pids }: Running): Promise<number> {
  const [momentMs, idleCpuMsMax] = [60, 10];
  execFileSync("sync");
  let cpuMs = cpuMsOf(pids);
  for (let waitedMs = 0; waitedMs < 5000; waitedMs += momentMs) {
    await delay(momentMs);
    const laterMs = cpuMsOf(pids);
    if (laterMs - cpuMs <= idleCpuMsMax) break;
    cpuMs = laterMs;
  }
  return cpuMs;
}

function figuresOf({ unitsPerOperation }: Workload<never>, rounds: readonly Round[]): Figures {
  const total = (key: Exclude<keyof Round, "durationsMs">): number =>
    rounds.reduce((sum, round) => sum + round[key], 0);
  const rates = rounds.map(({ durationsMs, elapsedMs }) => (1000 * unitsPerOperation * durationsMs.length) / elapsedMs);
  const allMs = rounds.flatMap(({ durationsMs }) => durationsMs);
  return {
    rate: percentile(rates, 0.5),
    p50Ms: percentile(allMs, 0.5),
    p99Ms: percentile(allMs, 0.99),
    cpuMs: total("storeCpuMs") / (unitsPerOperation * allMs.length),
    clientPercent: (100 * total("clientCpuMs")) / total("elapsedMs"),
    othersPercent: (100 * total("othersCpuMs")) / total("elapsedMs"),
  };
}

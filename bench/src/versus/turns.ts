/** Runs the workloads on several stores in turn, and measures each store's rate, latency and processor time. */
import { execFileSync } from "node:child_process";
import { setTimeout as delay } from "node:timers/promises";
import { percentile } from "@holdfast/tests-harness";
import { cpuMsOf, mainThreadCpuMsOf } from "@holdfast/tests-harness/processes";
import { Connection, WrongAnswer } from "./connection.ts";
import type { Network } from "./network.ts";
import type { Store } from "./store.ts";
import type { Task, Workload } from "./workloads.ts";

/** A store's results for one workload. */
export interface Figures {
  /** The rate over all rounds, in units per second. */
  readonly rate: number;
  /** The median latency over all operations in all rounds. */
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** The median latency of each round. With one client, these are the latencies at each machine. */
  readonly roundP50sMs: readonly number[];
  /** The store's processor time per unit, including work that it deferred until after its rounds. */
  readonly cpuMs: number;
  /** The processor time per unit of each round's busiest main thread. It is undefined unless the store `hasMainThread`. */
  readonly mainThreadMs: number | undefined;
  /** The number of Raft terms that began during the workload. It is undefined for the peers. */
  readonly electionCount: number | undefined;
  /** It is undefined unless the task has `otherUserMs`. */
  readonly otherUserP99Ms: number | undefined;
  /** The percentage of one core that the client used during the rounds. */
  readonly clientPercent: number;
  /** The percentage of one core that the other stores used during the rounds. */
  readonly othersPercent: number;
}

/** A store that is ready to be measured, and its results so far. */
export interface Contestant {
  readonly store: Store;
  readonly tasks: ReadonlyMap<Workload, Task>;
  /** The share of one core that the store uses while it has nothing to do. */
  idleShare: number;
  /** By `Workload.what`. */
  readonly figures: Map<string, Figures>;
  /** The reason for each round that was repeated. */
  readonly repetitions: string[];
}

interface Round {
  readonly durationsMs: readonly number[];
  readonly elapsedMs: number;
  /** The time until the store was idle again. The store's processor times cover this period. */
  readonly busyMs: number;
  /** The time and the processor time of `Task.beforeRound`. */
  readonly setupMs: number;
  readonly setupCpuMs: number;
  readonly storeCpuMs: number;
  readonly mainThreadCpuMs: number;
  readonly clientCpuMs: number;
  readonly othersCpuMs: number;
  /** The error of an operation, if one failed. */
  readonly failure: string | undefined;
}

/** In each round, the clients move on to the next machine. After three rounds, each client has used every machine. */
const roundNumbers = [0, 1, 2];
const repetitionsMax = 3;
/** A round is repeated if the other stores used this share of a core more than they do when they are idle. */
const disturbanceShareMax = 0.2;

/**
 * Stores the workloads' files, and runs every workload without measuring it. All warm-ups come before the first
 * measurement, so that one workload does not make Node.js discard the code that it has compiled for another.
 */
export async function warmUp(stores: readonly Store[], workloads: readonly Workload[]): Promise<readonly Contestant[]> {
  const contestants = await Promise.all(
    stores.map(async (store): Promise<Contestant> => {
      const tasks = new Map<Workload, Task>();
      for (const workload of workloads)
        if (workload.needsHoldfast !== true || store.holdfast !== undefined)
          tasks.set(workload, await workload.prepare(store));
      return { store, tasks, idleShare: 0, figures: new Map(), repetitions: [] };
    }),
  );
  // The first workload warms up last, so that its code has not been idle for long when the measurement begins.
  for (const workload of workloads.toReversed())
    for (const contestant of contestants.filter(({ tasks }) => tasks.has(workload)))
      for (const number of workload.warmUpMs === undefined ? [] : roundNumbers) {
        await prepareRound(workload, contestant, number);
        const { failure } = await runClients(
          { ...workload, roundMs: workload.warmUpMs ?? 0 },
          taskOf(contestant, workload),
          contestant.store,
          number,
        );
        if (failure !== undefined) contestant.repetitions.push(`warm-up of ${workload.what}: ${failure}`);
      }
  return contestants;
}

/** Returns the share of one core that each store uses during the given time. */
export async function watchIdle(stores: readonly Store[], durationMs: number): Promise<readonly number[]> {
  const beforeMs = stores.map(({ pids }) => cpuMsOf(pids));
  await delay(durationMs);
  return stores.map(({ pids }, position) => (cpuMsOf(pids) - (beforeMs[position] ?? 0)) / durationMs);
}

/** Measures the workloads, and adds the results to each contestant's `figures`. */
export async function runByTurns(
  contestants: readonly Contestant[],
  workloads: readonly Workload[],
  network: Network | undefined,
): Promise<void> {
  for (const workload of workloads) {
    await using _delay =
      workload.roundTripMs === undefined ? undefined : await network?.addDelay?.(workload.roundTripMs);
    for (const contestant of contestants) await settle(contestant);
    await runWorkload(workload, contestants);
    await Promise.all(contestants.map(async ({ tasks }) => tasks.get(workload)?.check?.()));
  }
}

function taskOf({ tasks }: Contestant, workload: Workload): Task {
  return tasks.get(workload) as Task;
}

/** Returns the highest Raft term of Holdfast's masters, or 0 for a peer. */
async function termOf({ holdfast }: Store): Promise<number> {
  const { masters = [] } = (await holdfast?.admin.admin.getStatus({}))?.status ?? {};
  return Math.max(0, ...masters.map(({ term }) => Number(term)));
}

async function prepareRound(workload: Workload, contestant: Contestant, number: number) {
  const { pids, origins } = contestant.store;
  const { beforeRound } = taskOf(contestant, workload);
  if (beforeRound === undefined) return { setupMs: 0, setupCpuMs: 0 };
  const [startedAtMs, cpuBeforeMs] = [performance.now(), cpuMsOf(pids)];
  await beforeRound(origins[number % origins.length] ?? "");
  await settle(contestant);
  return { setupMs: performance.now() - startedAtMs, setupCpuMs: cpuMsOf(pids) - cpuBeforeMs };
}

async function runWorkload(workload: Workload, contestants: readonly Contestant[]): Promise<void> {
  const entrants = contestants.filter(({ tasks }) => tasks.has(workload));
  const terms = await Promise.all(entrants.map(({ store }) => termOf(store)));
  const startedAtMs = performance.now();
  const turns = entrants.map((contestant, position) => {
    const [counted, all]: [Round[], Round[]] = [[], []];
    return { contestant, counted, all, termBefore: terms[position] ?? 0, cpuBeforeMs: cpuMsOf(contestant.store.pids) };
  });
  for (const number of roundNumbers)
    // The order is always the same, so that all stores have equally short pauses.
    for (const { contestant, counted, all } of turns) {
      const attempts = await runUntilValid(workload, contestant, contestants, number);
      all.push(...attempts);
      counted.push(...attempts.slice(-1));
    }
  const rowMs = performance.now() - startedAtMs;
  for (const { contestant, counted, all, termBefore, cpuBeforeMs } of turns) {
    const { store, idleShare } = contestant;
    // While a store waits for its turn, any processor time above its idle level is work that it has deferred.
    const waitingCpuMs = cpuMsOf(store.pids) - cpuBeforeMs - total(all, "storeCpuMs") - total(all, "setupCpuMs");
    const deferredMs = Math.max(0, waitingCpuMs - idleShare * (rowMs - total(all, "busyMs") - total(all, "setupMs")));
    const figures = figuresOf(workload, store, counted, (deferredMs * counted.length) / all.length);
    const { otherUserMs } = taskOf(contestant, workload);
    contestant.figures.set(workload.what, {
      ...figures,
      electionCount: store.holdfast && (await termOf(store)) - termBefore,
      otherUserP99Ms: otherUserMs && percentile(otherUserMs, 0.99),
    });
    const { rate, cpuMs, p50Ms } = figures;
    console.error(
      `${workload.what}: ${store.name}: ${Math.round(rate)} ${workload.unit}/s, processor time ${cpuMs.toPrecision(3)}, p50 ${p50Ms.toFixed(1)} ms`,
    );
  }
}

/**
 * Runs a round, and returns all attempts. A round is repeated if an operation fails, and once if the other stores
 * disturbed it. The report lists every repetition.
 */
async function runUntilValid(
  workload: Workload,
  contestant: Contestant,
  contestants: readonly Contestant[],
  number: number,
): Promise<readonly Round[]> {
  const others = contestants.filter((other) => other !== contestant);
  const idleShare = others.reduce((sum, other) => sum + other.idleShare, 0);
  // Processor time is counted in steps of 10 ms for each process, which can make a short round look disturbed.
  const roundingMs = 30 * others.length;
  const attempts: Round[] = [];
  for (;;) {
    const round = await runRound(workload, contestant, others, number);
    const isDisturbed = round.othersCpuMs > (idleShare + disturbanceShareMax) * round.elapsedMs + roundingMs;
    const reason = round.failure ?? (isDisturbed && attempts.length === 0 ? "another store was busy" : undefined);
    attempts.push(round);
    if (reason === undefined) return attempts;
    contestant.repetitions.push(`${workload.what}: ${reason}`);
    if (attempts.length > repetitionsMax)
      throw new Error(`${contestant.store.name} keeps failing:\n${contestant.repetitions.join("\n")}`);
    for (const other of others) await settle(other);
  }
}

async function runRound(
  workload: Workload,
  contestant: Contestant,
  others: readonly Contestant[],
  number: number,
): Promise<Round> {
  const { store } = contestant;
  const otherPids = others.flatMap((other) => other.store.pids);
  const setup = await prepareRound(workload, contestant, number);
  const mainThreadsMs = () => store.pids.map((pid) => mainThreadCpuMsOf([pid]));
  const before = { store: cpuMsOf(store.pids), mainThreads: mainThreadsMs(), others: cpuMsOf(otherPids) };
  const startedAtMs = performance.now();
  const outcome = await runClients(workload, taskOf(contestant, workload), store, number);
  const othersCpuMs = cpuMsOf(otherPids) - before.others;
  await settle(contestant);
  return {
    ...outcome,
    ...setup,
    othersCpuMs,
    busyMs: performance.now() - startedAtMs,
    storeCpuMs: cpuMsOf(store.pids) - before.store,
    mainThreadCpuMs: Math.max(...mainThreadsMs().map((ms, at) => ms - (before.mainThreads[at] ?? 0))),
  };
}

/** Lets the clients repeat their operation for one round. Throws `WrongAnswer`, and returns any other failure. */
async function runClients(
  { clientCount, roundMs, operationsMin = 1 }: Workload,
  task: Task,
  store: Store,
  number: number,
) {
  const { operation, origins = store.origins } = task;
  using connections = new DisposableStack();
  const clients: Connection[] = [];
  while (clients.length < clientCount)
    clients.push(connections.use(await Connection.open(origins[(number + clients.length) % origins.length] ?? "")));
  const durationsMs: number[] = [];
  const [clientBefore, startedAtMs] = [process.cpuUsage(), performance.now()];
  const runClient = async (connection: Connection): Promise<void> => {
    let [nowMs, count] = [performance.now(), 0];
    do {
      const sentAtMs = nowMs;
      await operation(connection);
      nowMs = performance.now();
      durationsMs.push(nowMs - sentAtMs);
    } while (++count < operationsMin || nowMs - startedAtMs < roundMs);
  };
  const outcomes = await Promise.allSettled(clients.map(runClient));
  const elapsedMs = performance.now() - startedAtMs;
  const { user, system } = process.cpuUsage(clientBefore);
  const errors = outcomes.flatMap((outcome): unknown[] => (outcome.status === "rejected" ? [outcome.reason] : []));
  const cause = errors.find((error) => error instanceof WrongAnswer);
  if (cause !== undefined) throw new WrongAnswer(`${store.name} gave a wrong answer`, { cause });
  return { durationsMs, elapsedMs, clientCpuMs: (user + system) / 1000, failure: errors.map(String)[0] };
}

/**
 * Waits up to ten seconds until a store is nearly idle, so that its deferred work and unsynced data do not slow down
 * the next store.
 */
async function settle({ store, idleShare }: Contestant): Promise<void> {
  const momentMs = 100;
  execFileSync("sync");
  for (let waitedMs = 0; waitedMs < 10_000; waitedMs += momentMs) {
    const [share = 0] = await watchIdle([store], momentMs);
    if (share <= idleShare + disturbanceShareMax) return;
  }
}

function total(rounds: readonly Round[], key: Exclude<keyof Round, "durationsMs" | "failure">): number {
  return rounds.reduce((sum, round) => sum + round[key], 0);
}

function figuresOf(
  { unitsPerOperation }: Workload,
  store: Store,
  rounds: readonly Round[],
  deferredCpuMs: number,
): Omit<Figures, "electionCount" | "otherUserP99Ms"> {
  const allMs = rounds.flatMap(({ durationsMs }) => durationsMs);
  const [units, elapsedMs, cpuMs] = [
    unitsPerOperation * allMs.length,
    total(rounds, "elapsedMs"),
    total(rounds, "storeCpuMs"),
  ];
  return {
    rate: (1000 * units) / elapsedMs,
    p50Ms: percentile(allMs, 0.5),
    p99Ms: percentile(allMs, 0.99),
    roundP50sMs: rounds.map(({ durationsMs }) => percentile(durationsMs, 0.5)),
    cpuMs: (cpuMs + deferredCpuMs) / units,
    mainThreadMs: store.hasMainThread === true ? total(rounds, "mainThreadCpuMs") / units : undefined,
    clientPercent: (100 * total(rounds, "clientCpuMs")) / elapsedMs,
    othersPercent: (100 * total(rounds, "othersCpuMs")) / elapsedMs,
  };
}

import { setTimeout as delay } from "node:timers/promises";
import { ChaosCluster } from "./cluster/chaos-cluster.ts";
import type { CheckedCluster, DriverName } from "./cluster/checked-cluster.ts";
import { chaosUser } from "./cluster/cluster-plan.ts";
import { MachineCluster } from "./cluster/machine-cluster.ts";
import { leaderOf } from "./leader-of.ts";
import { type FaultKind, planFaults } from "./nemesis/fault-plan.ts";
import { MachineNemesis } from "./nemesis/machine-nemesis.ts";
import { type FaultSource, type InjectedFault, Nemesis } from "./nemesis/nemesis.ts";
import { adoptClass, clusterFor, parityCountOf, type ParityClass } from "./stripes/parity-cluster.ts";
import { StripeFaults } from "./stripes/stripe-faults.ts";
import type { StripeCounts } from "./stripes/stripe-watch.ts";
import { checkEverything, type FinalInfo } from "./verify/final-check.ts";
import type { EdgeSession } from "./workload/edge-session.ts";
import { SeededChance } from "./workload/seeded-chance.ts";
import { type Violation, Violations } from "./workload/violations.ts";
import { Workload } from "./workload/workload.ts";

export interface ChaosRunOptions {
  readonly driver: DriverName;
  readonly seed: number;
  /** The duration of the fault phase, excluding startup and the final checks. */
  readonly durationMs: number;
  /**
   * The minimum number of faults. The run continues until this many have been injected, so that a slow machine gets the
   * same coverage.
   */
  readonly faultsMin?: number;
  readonly report: (line: string) => void;
  /**
   * The defects to plant in every process, to check that the test suite finds them. The "machine" driver does not
   * support this option.
   */
  readonly planted?: readonly string[];
  readonly clients?: number;
  /** Stores files in stripes, and adds the faults for them. It needs root and the "process" or "container" driver. */
  readonly storageClass?: ParityClass | undefined;
  /** Kinds of faults to omit. */
  readonly without?: readonly FaultKind[];
  /** Keep data and logs after a failure. Default true. */
  readonly keepFailed?: boolean;
}

export interface ChaosReport {
  readonly driver: string;
  readonly seed: number;
  readonly planted: readonly string[];
  readonly durationSeconds: number;
  readonly faults: Readonly<Record<string, number>>;
  readonly injected: readonly InjectedFault[];
  readonly skipped: readonly string[];
  readonly operations: number;
  readonly filesReadBack: number;
  readonly sentBytes: number;
  readonly receivedBytes: number;
  readonly longestOperationMs: number;
  readonly failedAttempts: Readonly<Record<string, number>>;
  readonly unexpectedExits: readonly string[];
  /** What happened to stripes until the last fault ended. It is undefined without a parity class. */
  readonly stripes: (StripeCounts & { readonly storageClass: ParityClass }) | undefined;
  readonly final: FinalInfo | undefined;
  readonly violations: readonly Violation[];
}

const progressIntervalMs = 30_000;
const stripeWatchIntervalMs = 1000;
const finishTimeoutMs = 120_000;
const healTimeoutMs = 180_000;

/** Starts a cluster, applies faults under load, ends them, and checks everything. */
export async function runChaos(options: ChaosRunOptions): Promise<ChaosReport> {
  const { report, seed } = options;
  const violations = new Violations(report);
  const { driver, planted = [], storageClass } = options;
  const shape = storageClass === undefined ? { nodes: 4 } : clusterFor(storageClass);
  const cluster = await (driver === "machine"
    ? MachineCluster.start()
    : ChaosCluster.start({ ...shape, driver, planted, smallDisks: [`node-${shape.nodes}`, "master-3"] }));
  const skipped = Object.entries(cluster.missing)
    .filter(([, reason]) => reason !== undefined)
    .map(([what, reason]) => `${what}: ${reason}`);
  for (const line of skipped) report(`skipped: ${line}`);
  const workload = new Workload({
    origins: cluster.origins,
    user: chaosUser,
    seed,
    clients: options.clients ?? 6,
    chunkSizeBytes: cluster.shape.chunkSizeBytes,
    pauseMs: 120,
    epochMs: 15_000,
    keptBytesMax: 256 << 20,
    readsOldFiles: storageClass !== undefined,
    violations,
  });
  const observer = workload.newSession();
  const stripeFaults =
    storageClass !== undefined && cluster instanceof ChaosCluster
      ? new StripeFaults(cluster, storageClass, observer, new SeededChance(seed, "stripes"))
      : undefined;
  const nemesis = nemesisOf(cluster, options, observer, stripeFaults);
  let stripes: ChaosReport["stripes"];
  let final: FinalInfo | undefined;
  try {
    if (storageClass !== undefined) await adoptClass(observer, storageClass);
    await workload.start();
    await hurt(nemesis, options, workload, stripeFaults);
    stripes = storageClass && stripeFaults && { storageClass, ...stripeFaults.watch.counts };
    await cluster.healEverything();
    await cluster.waitUntilReady();
    report("all faults are over; clients finish");
    await workload.finish(finishTimeoutMs);
    final = await checkEverything({ cluster, workload, violations, report, healTimeoutMs, checksHealth: true });
    if (stripes !== undefined) requireStripes(stripes, final, violations);
  } catch (error) {
    violations.add("the run broke off", error instanceof Error ? (error.stack ?? error.message) : String(error));
  }
  noteExits(cluster, violations);
  for (const error of [...(await cluster.internalErrors()), ...workload.internalErrors])
    violations.add("internal error", error);
  const result = { ...reportOf({ options, cluster, nemesis, workload, violations, final, skipped }), stripes };
  const keepData = violations.all.length > 0 && options.keepFailed !== false;
  if (keepData) report(`data and logs are kept in ${cluster.shape.basePath}`);
  await cluster.destroy({ keepData });
  return result;
}

function nemesisOf(
  cluster: ChaosCluster | MachineCluster,
  options: ChaosRunOptions,
  observer: EdgeSession,
  stripes: StripeFaults | undefined,
): FaultSource {
  const { report, seed } = options;
  const chance = new SeededChance(seed, "nemesis");
  // Stripes are built only while all nodes are online and no repair is running.
  const quietMsMax = stripes === undefined ? 2_500 : 6_000;
  const times = { holdMsMin: 1_500, holdMsMax: options.durationMs > 300_000 ? 15_000 : 4_000, quietMsMax };
  if (cluster instanceof MachineCluster) return new MachineNemesis({ cluster, chance, report, ...times });
  const plan = planFaults(seed, {
    masters: cluster.ofRole("master"),
    nodes: cluster.ofRole("node"),
    gateways: cluster.ofRole("gateway"),
    smallDisks: cluster.smallDisks,
    canCut: cluster.missing.cut === undefined,
    parityCount: options.storageClass && parityCountOf(options.storageClass),
    without: options.without ?? [],
    ...times,
  });
  return new Nemesis({ cluster, plan, chance, report, stripes, leader: () => leaderOf(observer) });
}

async function hurt(
  nemesis: FaultSource,
  options: ChaosRunOptions,
  workload: Workload,
  stripes: StripeFaults | undefined,
): Promise<void> {
  const startedAtMs = performance.now();
  const elapsedMs = (): number => performance.now() - startedAtMs;
  const progress = setInterval(() => {
    const { operations, sentBytes, receivedBytes } = workload.counts();
    const mebibytes = ((sentBytes + receivedBytes) / 2 ** 20).toFixed(0);
    options.report(
      `${(elapsedMs() / 1000).toFixed(0)} s: ${nemesis.log.injected.length} faults, ${operations} operations, ${mebibytes} MiB${stripes === undefined ? "" : `, stripes ${JSON.stringify(stripes.watch.counts)}`}`,
    );
  }, progressIntervalMs);
  const stop = new AbortController();
  const watch = async (): Promise<void> => {
    for (; stripes !== undefined && !stop.signal.aborted; await delay(stripeWatchIntervalMs))
      await stripes.watch.look();
  };
  const watching = watch();
  try {
    await delay(2_000);
    while (elapsedMs() < options.durationMs || nemesis.log.injected.length < (options.faultsMin ?? 0))
      await nemesis.step();
  } finally {
    clearInterval(progress);
    stop.abort();
    await watching;
  }
}

/** A run with a parity class proves nothing unless its stripes were created, dissolved, rebuilt and decoded. */
function requireStripes({ created, dissolved, rebuilt }: StripeCounts, final: FinalInfo, violations: Violations): void {
  for (const [what, count] of Object.entries({ created, dissolved, rebuilt, "decoded at the end": final.stripes }))
    if (count === 0) violations.add("stripes not tested", `No stripe was ${what}. A longer run may be needed.`);
}

/** Reports unexpected exits. A process may exit because its disk is full, but any other unexpected exit is a bug. */
function noteExits(cluster: CheckedCluster, violations: Violations): void {
  for (const exit of cluster.unexpectedExits) {
    if (!exit.wasDiskFull)
      violations.add("a process ended by itself", `${exit.name}: ${exit.how}\n${exit.lastLines.join("\n")}`);
  }
}

function reportOf(run: {
  readonly options: ChaosRunOptions;
  readonly cluster: CheckedCluster;
  readonly nemesis: FaultSource;
  readonly workload: Workload;
  readonly violations: Violations;
  readonly final: FinalInfo | undefined;
  readonly skipped: readonly string[];
}): Omit<ChaosReport, "stripes"> {
  const { options, cluster, nemesis, workload, violations } = run;
  const faults: Record<string, number> = {};
  for (const { kind } of nemesis.log.injected) faults[kind] = (faults[kind] ?? 0) + 1;
  const counts = workload.counts();
  return {
    driver: cluster.driver,
    seed: options.seed,
    planted: options.planted ?? [],
    durationSeconds: Math.round(options.durationMs / 1000),
    faults,
    injected: nemesis.log.injected,
    skipped: run.skipped,
    operations: counts.operations,
    filesReadBack: counts.filesReadBack,
    sentBytes: counts.sentBytes,
    receivedBytes: counts.receivedBytes,
    longestOperationMs: Math.round(workload.longestOperationMs),
    failedAttempts: Object.fromEntries(counts.failedAttempts),
    unexpectedExits: cluster.unexpectedExits.map(
      ({ name, how, wasDiskFull }) => `${name}: ${how}${wasDiskFull ? " (its disk was full)" : ""}`,
    ),
    final: run.final,
    violations: violations.all,
  };
}

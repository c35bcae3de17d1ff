import assert from "node:assert/strict";
import { newestFeatureLevel } from "@holdfast/base";
import { spread, waitFor } from "@holdfast/tests-harness";
import { ChaosCluster } from "../cluster/chaos-cluster.ts";
import { chaosUser } from "../cluster/cluster-plan.ts";
import type { FigureReport } from "../figures/figure.ts";
import { leaderOf } from "../leader-of.ts";
import { rollingRestart } from "../nemesis/nemesis.ts";
import { checkEverything } from "../verify/final-check.ts";
import { withoutErrorsOfEarlierBuild } from "../verify/internal-errors.ts";
import { EdgeSession } from "../workload/edge-session.ts";
import { Violations } from "../workload/violations.ts";
import { Workload } from "../workload/workload.ts";
import { installBuild } from "./earlier-build.ts";
import { checkOldFiles, signInCommandLine, writeOldFiles, type Holdfast } from "./old-files.ts";

interface UpgradeOptions {
  readonly commit: string;
  readonly seed: number;
  readonly report: (line: string) => void;
}

interface Run {
  /** The feature level of the earlier build. */
  readonly earlierLevel: number;
  readonly cluster: ChaosCluster;
  readonly session: EdgeSession;
  /** Restarts the named processes with this build, and lets the clients work after each restart. */
  readonly upgrade: (names: readonly string[]) => Promise<void>;
  readonly work: (operationCount: number) => Promise<unknown>;
}

const load = { clients: 6, pauseMs: 80, epochMs: 15_000, keptBytesMax: 512 << 20 };

/**
 * Upgrades a cluster from an earlier build while it is under load. Clients retry a failed request at the other gateway.
 */
export async function runUpgrade({ commit, seed, report }: UpgradeOptions): Promise<FigureReport> {
  await using cleanup = new AsyncDisposableStack();
  const earlier = await installBuild(commit, cleanup);
  const upgraded = new Set<string>();
  const cluster = await ChaosCluster.start({ buildPathOf: (name) => (upgraded.has(name) ? undefined : earlier) });
  const violations = new Violations(report);
  cleanup.defer(() => cluster.destroy({ keepData: violations.all.length > 0 }));
  report(`${commit} runs in ${cluster.shape.basePath}, which stays after a violation`);
  const edge = { origins: cluster.origins, user: chaosUser };
  const workload = new Workload({ ...edge, ...load, seed, violations, chunkSizeBytes: cluster.shape.chunkSizeBytes });
  const session = new EdgeSession({
    ...edge,
    firstGateway: 0,
    signal: AbortSignal.timeout(600_000),
    onInternalError: (description) => workload.internalErrors.push(description),
  });
  const earlierErrors: string[] = [];
  const work: Run["work"] = (count) => {
    const goal = workload.history.length + count;
    return waitFor(`${count} more operations`, () => workload.history.length >= goal, 90_000);
  };
  const upgrade: Run["upgrade"] = async (names) => {
    for (const name of names) {
      await cluster.stop(name);
      earlierErrors.push(...(await cluster.internalErrors([name])));
      upgraded.add(name);
      await rollingRestart(cluster, [name], () => report(`${name} upgraded`));
      await work(60);
    }
  };
  try {
    const oldFiles = await writeOldFiles(session);
    await workload.start();
    await work(200);
    const earlierLevel = await levelOfBuild(earlier);
    await upgradeUnderNewLeader({ cluster, session, upgrade, work, earlierLevel });
    const holdfast = await signInCommandLine(cluster);
    await waitFor("the newest level", async () => (await levelOf(holdfast)).level === newestFeatureLevel, 30_000);
    await work(200);
    await workload.finish(60_000);
    await checkOldFiles(holdfast, oldFiles);
    report("old files were found, copied, and restored to earlier versions");
    await checkEverything({ cluster, workload, violations, report, healTimeoutMs: 120_000 });
  } catch (error) {
    violations.add("the upgrade failed", String(error));
  }
  for (const { name, how } of cluster.unexpectedExits) violations.add("a process ended by itself", `${name}: ${how}`);
  earlierErrors.push(...(await cluster.internalErrors(cluster.names.filter((name) => !upgraded.has(name)))));
  const internalErrors = [...(await cluster.internalErrors()), ...workload.internalErrors];
  for (const error of withoutErrorsOfEarlierBuild(internalErrors, earlierErrors))
    violations.add("internal error", error);
  return summarise(workload, violations, earlierErrors);
}

/**
 * Upgrades in the most demanding order: new gateways first call an old leader, and then old masters follow a new
 * leader.
 */
async function upgradeUnderNewLeader({ cluster, session, upgrade, work, earlierLevel }: Run): Promise<void> {
  await upgrade(["gateway-1", "node-1", "node-2", "master-1"]);
  const leadsAfterElection = async (): Promise<boolean> => {
    const leader = await leaderOf(session);
    if (leader !== undefined && leader !== "master-1") await rollingRestart(cluster, [leader]);
    return leader === "master-1";
  };
  await waitFor("the new master to lead", leadsAfterElection, 120_000);
  await work(400);
  await upgrade(["gateway-2", "node-3", "master-2"]);
  await waitFor("the new master to lead", leadsAfterElection, 120_000);
  const { level, waitingFor } = await levelOf(await signInCommandLine(cluster));
  assert.equal(level, earlierLevel, "the level waits for the last master");
  assert.equal(waitingFor.includes("master-3"), earlierLevel < newestFeatureLevel, "the status says who is waited for");
  await upgrade(["master-3", "node-4"]);
}

async function levelOfBuild(checkout: string): Promise<number> {
  const base = (await import(`${checkout}/packages/base/src/index.ts`)) as { newestFeatureLevel: number };
  return base.newestFeatureLevel;
}

async function levelOf(holdfast: Holdfast) {
  const status = await holdfast("admin", "status", "--json");
  return status.json<{ featureLevel: { level: number; waitingFor: string[] } }>().featureLevel;
}

function summarise(workload: Workload, violations: Violations, earlierErrors: readonly string[]): FigureReport {
  const { history } = workload;
  const unanswered = history.filter(({ output }) => output === undefined).length;
  if (unanswered > 0) violations.add("operations without an answer", String(unanswered));
  return {
    figures: [
      { what: "operations", value: spread(history.map(({ invokeAt, returnAt }) => returnAt - invokeAt)) },
      {
        what: "attempts repeated at the other gateway",
        value: JSON.stringify(Object.fromEntries(workload.counts().failedAttempts)),
      },
      { what: "internal errors of the earlier build (not violations)", value: earlierErrors.join("; ") || "none" },
    ],
    violations: violations.all.map(({ kind, detail }) => `${kind}: ${detail}`),
  };
}

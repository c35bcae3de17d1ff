import { setTimeout as delay } from "node:timers/promises";
import { checkLinearizability } from "@holdfast/tests-linearizability";
import type { InspectedCluster } from "../cluster/checked-cluster.ts";
import type { EdgeSession } from "../workload/edge-session.ts";
import { Refused } from "../workload/edge-session.ts";
import { folderModel } from "../workload/folder-model.ts";
import type { Violations } from "../workload/violations.ts";
import type { Workload } from "../workload/workload.ts";
import { type DiskSurvey, surveyDisks } from "./chunk-walker.ts";
import { findFalseClaims } from "./health-claims.ts";
import { findStateDisputes } from "./master-states.ts";
import { findMissingReplicas, type WantedChunk } from "./replicas-check.ts";
import { StripeWalker } from "./stripe-walker.ts";

/** Figures of the final check. */
export interface FinalInfo {
  readonly files: number;
  readonly hashedBytes: number;
  readonly foldersGone: number;
  /** Number of entries in the large folder. */
  readonly wideEntries: number;
  readonly historyOperations: number;
  readonly historySteps: number;
  readonly chunks: number;
  readonly replicas: number;
  /** The stripes that the disk walker has decoded, and the chunks of existing files that are in them. */
  readonly stripes: number;
  readonly stripedChunks: number;
  readonly walkedBytes: number;
  readonly quarantined: number;
  /** Time from the end of all faults until all replicas existed. */
  readonly healedMs: number;
}

export interface FinalCheckOptions {
  readonly cluster: InspectedCluster;
  readonly workload: Workload;
  readonly violations: Violations;
  readonly report: (line: string) => void;
  /** Time limit for restoring all replicas. */
  readonly healTimeoutMs: number;
  /** Whether to destroy replica files at the end, and to check that health and `fsck` tell the truth about them. */
  readonly checksHealth?: boolean;
}

/**
 * Checks a cluster after all faults have ended: every file can be listed and has the right content, deleted folders are
 * gone, the history is linearizable, every chunk has its replicas or a sound stripe on disk, and the masters' tables are equal.
 */
export async function checkEverything(options: FinalCheckOptions): Promise<FinalInfo> {
  const { workload, violations, report } = options;
  const session = workload.newSession();
  const wanted: WantedChunk[] = [];
  let [files, hashedBytes] = [0, 0];
  for (const folder of workload.folders.kept) {
    for (const entry of await workload.list(session, folder, "final")) {
      const what = `${folder.name}/${entry.name}`;
      const sha256 = Buffer.from(entry.sha256).toString("hex");
      files += 1;
      hashedBytes += Number(entry.sizeBytes);
      await hashFile(session, entry, what, violations);
      const info = workload.infoOf(sha256);
      if (info === undefined) violations.add("foreign content", `${what} is ${sha256}, which nobody wrote`);
      for (const [index, chunk] of (info?.chunkSha256s ?? []).entries())
        wanted.push({ what: `${what} chunk ${index}`, sha256: chunk });
    }
  }
  report(`${files} files read back (${(hashedBytes / 2 ** 20).toFixed(0)} MiB); looking for what should be gone`);
  await checkPurged(session, workload, violations);
  const fault = await workload.wide?.checkMessage(session);
  if (fault !== undefined) violations.add("listed wrongly", `the folder that only grows: ${fault}`);
  const { operations, steps } = checkHistory(workload, violations);
  report(`history of ${operations} operations checked in ${steps} steps; waiting for all replicas`);
  const { survey, ...protection } = await waitForReplicas(options, wanted);
  if (options.checksHealth === true && violations.all.length === 0) await checkHealth(options, session, wanted);
  for (const line of await findStateDisputes(options.cluster, session)) violations.add("masters' tables differ", line);
  return {
    files,
    hashedBytes,
    foldersGone: workload.folders.purged.length,
    wideEntries: workload.wide?.count ?? 0,
    historyOperations: operations,
    historySteps: steps,
    chunks: wanted.length,
    replicas: [...survey.replicas.values()].reduce((sum, replicas) => sum + replicas.length, 0),
    walkedBytes: survey.checkedBytes,
    quarantined: survey.quarantinedCount,
    ...protection,
  };
}

async function checkHealth(
  options: FinalCheckOptions,
  session: EdgeSession,
  wanted: readonly WantedChunk[],
): Promise<void> {
  const { cluster, violations, report, healTimeoutMs: timeoutMs } = options;
  const walk = () => walkDisks(options);
  for (const claim of await findFalseClaims({ session, walk, wanted, shape: cluster.shape, timeoutMs, report }))
    violations.add("health is wrong", claim);
}

function walkDisks({ cluster, workload }: FinalCheckOptions): Promise<DiskSurvey> {
  const nodes = cluster.ofRole("node").map((node) => ({ node, path: cluster.dataPath(node) }));
  return surveyDisks(nodes, cluster.shape.clusterId, workload.sizesByHead);
}

async function hashFile(
  session: EdgeSession,
  entry: Parameters<EdgeSession["hashContent"]>[0] & { readonly sha256: Uint8Array },
  what: string,
  violations: Violations,
): Promise<void> {
  const expected = Buffer.from(entry.sha256).toString("hex");
  const found = await session.hashContent(entry).catch((error: unknown) => {
    if (error instanceof Refused) return error.message;
    throw error;
  });
  if (found !== expected) violations.add("acknowledged bytes lost", `${what}: ${found}, not ${expected}`);
}

async function checkPurged(session: EdgeSession, workload: Workload, violations: Violations): Promise<void> {
  for (const folder of workload.folders.purged) {
    try {
      const entries = await session.list(folder.folderId);
      violations.add("resurrected", `${folder.name} was deleted permanently and lists ${entries.length} files`);
    } catch (error) {
      if (!(error instanceof Refused) || error.reason !== "notFound") throw error;
    }
  }
}

function checkHistory(workload: Workload, violations: Violations): { operations: number; steps: number } {
  const { history } = workload;
  const verdict = checkLinearizability(folderModel, history);
  if (verdict.kind === "notLinearizable") violations.add("not linearizable", verdict.report);
  if (verdict.kind === "undecided") violations.add("undecided history", verdict.keys.join(", "));
  return { operations: history.length, steps: verdict.kind === "linearizable" ? verdict.steps : 0 };
}

async function waitForReplicas(
  options: FinalCheckOptions,
  wanted: readonly WantedChunk[],
): Promise<{ readonly survey: DiskSurvey } & Pick<FinalInfo, "healedMs" | "stripes" | "stripedChunks">> {
  const { cluster, violations, healTimeoutMs } = options;
  const { replication } = cluster.shape;
  const walker = new StripeWalker();
  const startedAtMs = performance.now();
  for (;;) {
    // A walk can overlook replicas that move while it runs, so only a walk that starts after the time limit may fail.
    const isLastWalk = performance.now() - startedAtMs > healTimeoutMs;
    const survey = await walkDisks(options);
    const { sound, faults } = await walker.walk(survey);
    // A stripe must survive as many failures as the replicas that it replaces.
    const strong = sound.filter(({ parityIds }) => parityIds.length >= replication - 1);
    const striped = new Set(strong.flatMap(({ data }) => data.map(({ chunkId }) => chunkId)));
    const unstriped = wanted.filter(
      ({ sha256 }) => !(survey.replicas.get(sha256) ?? []).some(({ chunkId }) => striped.has(chunkId)),
    );
    const missing = findMissingReplicas(survey, unstriped, replication);
    const healedMs = performance.now() - startedAtMs;
    const result = { survey, healedMs, stripes: strong.length, stripedChunks: wanted.length - unstriped.length };
    if ((missing.length === 0 && survey.bad.length === 0) || isLastWalk) {
      for (const fault of faults) violations.add("wrong parity", fault);
      for (const finding of missing) violations.add("replicas missing", finding);
      for (const { node, file, fault } of survey.bad)
        violations.add("damaged replica left", `${node} ${file}: ${fault}`);
      return result;
    }
    await delay(1_000);
  }
}

import { setTimeout as delay } from "node:timers/promises";
import { Code, ConnectError } from "@connectrpc/connect";
import { EntryKind, type Entry } from "@holdfast/proto/model/v1/model";
import { signIn, waitFor } from "@holdfast/tests-harness";
import { makeContent, sha256Of } from "../workload/contents.ts";
import { storeFile, type Fixture } from "./fixture.ts";
import type { RunningCluster } from "./running-cluster.ts";

/** The observed behaviour of a cluster that was started with a damaged file. */
export interface Finding {
  /**
   * - `sound`: every file is listed and correct, uploads work, and the health check reports no problem.
   * - `complaint`: the cluster stopped, or the health check asks for an administrator. `text` has the message.
   * - `wrongBytes`, `absent`: a request succeeded, but returned the wrong content or omitted a file.
   * - `deadEnd`: the cluster printed a stack trace, kept restarting, or never stopped returning errors.
   */
  readonly kind: "sound" | "complaint" | "wrongBytes" | "absent" | "deadEnd";
  readonly text: string;
}

export interface Expectation {
  /** Whether master-1 must be the leader while the files are read. This requires a separate process for each role. */
  readonly isFirstMasterLeading: boolean;
  /** Throws while the damage is still on the disk. */
  readonly requireRepaired: () => Promise<void>;
}

/** The time limit for a case. It only matters if the cluster never heals. */
const patienceMs = 90_000;
const restartsMax = 4;
const writtenLater = "written after the damage";
/** Problems that are caused by the machine that runs the test, not by the damage. */
const foreignProblems = ["disk_filling"];
/** Problems that don't go away by themselves. */
const lastingProblems = ["backup_key_damaged"];

class Verdict extends Error {
  readonly kind: Finding["kind"];

  constructor(kind: Finding["kind"], text: string) {
    super(text);
    this.kind = kind;
  }
}

/** Watches a cluster until it is healthy or the outcome is certain. Errors are retried, but wrong answers are not. */
export async function examine(cluster: RunningCluster, fixture: Fixture, expected: Expectation): Promise<Finding> {
  const untilMs = performance.now() + patienceMs;
  for (;;) {
    try {
      requireRunning(cluster);
      await checkFiles(cluster, fixture);
      if (expected.isFirstMasterLeading) await checkWithFirstMasterLeading(cluster, fixture);
      await storeFile(cluster, 0n, writtenLater, makeContent(writtenLater, 10_000).bytes);
      await requireHealthy(cluster);
      await expected.requireRepaired();
      requireRunning(cluster);
      return { kind: "sound", text: "" };
    } catch (error) {
      // A restore or a recovery that may have lost revocations signs everyone out.
      if (String(error).includes("You were signed out")) cluster.token = (await signIn(cluster.origin)).token;
      else if (error instanceof Verdict) return { kind: error.kind, text: error.message };
      if (performance.now() > untilMs) return { kind: "deadEnd", text: `for ${patienceMs / 1000} s: ${String(error)}` };
    }
    await delay(cluster.isReady ? 500 : 50);
  }
}

/** Waits for the cluster to start, without checking its files. */
export async function examineStart(cluster: RunningCluster): Promise<Finding> {
  await waitFor("the start", () => cluster.isReady || findTrouble(cluster) !== undefined, patienceMs);
  return findTrouble(cluster) ?? { kind: "sound", text: "" };
}

function requireRunning(cluster: RunningCluster): void {
  const trouble = findTrouble(cluster);
  if (trouble !== undefined) throw new Verdict(trouble.kind, trouble.text);
  if (!cluster.isReady) throw new Error(`not ready: ${cluster.output()}`);
}

function findTrouble(cluster: RunningCluster): Finding | undefined {
  const output = cluster.output();
  if (/^\s+at .+:\d+:\d+/m.test(output)) return { kind: "deadEnd", text: `a stack trace: ${output}` };
  const restarts = output.match(/^.*; restarting it in/gm) ?? [];
  if (restarts.length >= restartsMax) return { kind: "deadEnd", text: `a restart loop: ${restarts.at(-1)}` };
  const [refusal] = /^.*cannot (start|go on).*\n/m.exec(output) ?? [];
  if (refusal !== undefined) return { kind: "complaint", text: refusal.trim() };
  return cluster.state === "down" ? { kind: "deadEnd", text: `it ended without a reason: ${output}` } : undefined;
}

async function checkFiles(cluster: RunningCluster, fixture: Fixture): Promise<void> {
  const listed = await listFiles(cluster, 0n, "");
  listed.delete(writtenLater);
  const absent = fixture.files.filter((file) => !listed.has(file.path));
  const errors: string[] = [];
  for (const file of fixture.files) {
    const entry = listed.get(file.path);
    if (entry === undefined) continue;
    const sha256 = sha256Of(file.bytes);
    if (Buffer.from(entry.sha256).toString("hex") !== sha256 || Number(entry.sizeBytes) !== file.bytes.length)
      throw new Verdict("wrongBytes", `${file.path} is listed with another size or hash`);
    errors.push(...(await checkDownload(cluster, `/api/v1/files/${entry.entryId}/content`, sha256)));
  }
  if (absent.length > 0)
    throw new Verdict("absent", `${absent.length} of ${fixture.files.length} files are not listed`);
  if (listed.size > fixture.files.length) throw new Verdict("wrongBytes", "a file is listed that nobody stored");
  const { entryId, sha256 } = fixture.thumbnail;
  errors.push(...(await checkDownload(cluster, `/api/v1/files/${entryId}/thumbnail`, sha256)));
  if (errors.length === 0) return;
  await requireReplicas(cluster, errors);
  throw new Error(`${errors.length} downloads fail: ${errors[0]}`);
}

/** All files below a folder, by path. */
async function listFiles(cluster: RunningCluster, folderId: bigint, prefix: string): Promise<Map<string, Entry>> {
  const { entries } = await cluster.drive.listFolder({ folderId }).catch((error: unknown) => {
    const isDenial = [Code.NotFound, Code.Unauthenticated].includes(ConnectError.from(error).code);
    throw isDenial ? new Verdict("absent", `listing "/${prefix}": ${String(error)}`) : error;
  });
  const files = new Map<string, Entry>();
  for (const entry of entries) {
    if (entry.kind !== EntryKind.FOLDER) files.set(prefix + entry.name, entry);
    else for (const found of await listFiles(cluster, entry.entryId, `${prefix}${entry.name}/`)) files.set(...found);
  }
  return files;
}

/** Checks a download. Returns the error if the gateway reports one or aborts the download. */
async function checkDownload(cluster: RunningCluster, address: string, sha256: string): Promise<readonly string[]> {
  const answer = await cluster.fetch(address);
  const bytes = await answer.bytes().catch(() => undefined);
  if (answer.status === 404) throw new Verdict("absent", `${address} answers 404`);
  if (bytes === undefined) return [`${address} broke off`];
  if (!answer.ok) return [`${address} answers ${answer.status} ${Buffer.from(bytes).toString()}`];
  if (sha256Of(bytes) !== sha256) throw new Verdict("wrongBytes", `${address} answers 200 with other bytes`);
  return [];
}

/**
 * Checks that no replicas are missing. If replicas are missing even though all nodes are running, they will not come
 * back.
 */
async function requireReplicas(cluster: RunningCluster, errors: readonly string[]): Promise<void> {
  if ((await cluster.unreadyNames()).length > 0) return;
  const missing = (await cluster.overview.getOverview({})).problems.find(({ kind }) => kind === "chunks_missing");
  if (missing !== undefined)
    throw new Verdict("complaint", `${missing.title}. ${missing.cause} ${missing.action} (${errors[0]})`);
}

/**
 * Pauses the leader so that another master is elected. Throws if the new leader is not master-1, in which case the
 * caller retries.
 */
async function checkWithFirstMasterLeading(cluster: RunningCluster, fixture: Fixture): Promise<void> {
  const paused = await cluster.leader();
  if (paused !== "master-1") {
    const unready = await cluster.unreadyNames();
    if (paused === undefined || unready.length > 0 || (await cluster.raftGauge("master-1", "is_voter")) === 0)
      throw new Error(`master-1 can't be elected; not ready: ${unready.join(", ")}`);
    const pid = await cluster.requirePid(paused);
    process.kill(pid, "SIGSTOP");
    try {
      await waitFor("another leader", async () => (await cluster.leader(paused)) !== undefined, 10_000);
    } finally {
      process.kill(pid, "SIGCONT");
    }
    await waitFor("the old leader to follow", async () => (await cluster.raftGauge(paused, "is_leader")) === 0);
    if ((await cluster.leader()) !== "master-1") throw new Error("master-1 did not win the election");
  }
  await checkFiles(cluster, fixture);
  if ((await cluster.leader()) !== "master-1") throw new Error("master-1 did not stay leader");
}

async function requireHealthy(cluster: RunningCluster): Promise<void> {
  const unready = await cluster.unreadyNames();
  if (unready.length > 0) throw new Error(`not ready: ${unready.join(", ")}`);
  const { problems, machines } = await cluster.overview.getOverview({});
  if (machines.length !== 1 || machines[0]?.condition === undefined) throw new Error("the machine has not reported");
  if (machines[0].condition.archiveLagMs !== 0n) throw new Error("the log archive is behind");
  for (const { kind, severity, title, cause, action } of problems) {
    const text = `${title}. ${cause} ${action}`;
    if (lastingProblems.includes(kind)) throw new Verdict("complaint", text);
    if (severity !== "notice" && !foreignProblems.includes(kind)) throw new Error(text);
  }
}

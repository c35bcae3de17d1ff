import { formatCount, formatDuration, formatItems } from "../../../lib/format.ts";
import type { Fleet } from "./fleet.ts";
import { hasLostProtection } from "./protection.ts";
import { scrubOf } from "./scrub.ts";
import type { Snapshot } from "./snapshot.ts";

const unknown = "not known";

/** Summarises each kind of background work in a few words. */
export function upkeepOf(
  { cluster, overview }: Pick<Snapshot, "cluster" | "overview">,
  fleet: Fleet | undefined,
  nowMs: number,
): Record<"repair" | "balancing" | "scrub" | "backup" | "archive" | "masters", string> {
  const shortCount = cluster.repair.waitingChunks + cluster.repair.activeChunks;
  const readableText = hasLostProtection(cluster) ? "not started yet" : "nothing to repair";
  const idleText = cluster.chunks.missing > 0 ? "nothing that can be repaired" : readableText;
  const repairWork = shortCount === 0 ? idleText : `${formatItems(shortCount, "chunk")} left`;
  return {
    repair: fleet?.isRepairPaused === true ? "paused" : repairWork,
    balancing: fleet === undefined ? unknown : balancingText(fleet.balance, shortCount),
    scrub: scrubText(cluster.nodes),
    backup: backupText(overview.machines, nowMs),
    archive: worstArchiveText(overview.machines),
    masters: mastersText(cluster.masters, overview.commitLatency),
  };
}

/** Describes the commit latency. If a master is offline, it describes how many masters are online instead. */
function mastersText(masters: Snapshot["cluster"]["masters"], latency: Snapshot["overview"]["commitLatency"]): string {
  const answeringCount = masters.filter(({ role }) => role !== "unreachable").length;
  if (latency === undefined || answeringCount < masters.length) return `${answeringCount} of ${masters.length} online`;
  const text = (tenthMs: number) => formatCount(Math.max(1, Math.round(tenthMs / 10)));
  return `commits in ${text(latency.medianTenthMs)} ms, max ${text(latency.worstTenthMs)} ms`;
}

function balancingText({ isPaused, plannedMoves, activeMoves }: Fleet["balance"], shortCount: number): string {
  if (isPaused) return "paused";
  if (plannedMoves + activeMoves > 0) return `${formatItems(plannedMoves + activeMoves, "replica")} to move`;
  return shortCount > 0 ? "waiting for repair" : "nothing to move";
}

function scrubText(nodes: Snapshot["cluster"]["nodes"]): string {
  const scrub = scrubOf(nodes);
  return scrub === undefined
    ? unknown
    : `${Math.floor(100 * scrub.share)} % verified in ${formatDuration(scrub.periodMs)}`;
}

function backupText(machines: Snapshot["overview"]["machines"], nowMs: number): string {
  const conditions = machines.flatMap(({ liveness, condition }) => (liveness === "live" ? (condition ?? []) : []));
  if (conditions.length === 0) return unknown;
  const timesMs = conditions.map(({ backupAtMs }) => Number(backupAtMs)).filter((atMs) => atMs > 0);
  if (timesMs.length === 0)
    return conditions.every(({ backupIntervalMs }) => backupIntervalMs === 0n) ? "off" : "none yet";
  return `${formatDuration(nowMs - Math.max(...timesMs))} ago, on ${formatItems(timesMs.length, "machine")}`;
}

/** Describes the archive that is furthest behind among the machines that are online. */
function worstArchiveText(machines: Snapshot["overview"]["machines"]): string {
  const lagsMs = machines.flatMap(({ liveness, condition }) =>
    liveness === "live" ? (condition?.archiveLagMs ?? []) : [],
  );
  if (lagsMs.length === 0) return unknown;
  const lagMs = Math.max(...lagsMs.map(Number));
  return lagMs === 0 ? `up to date on ${formatItems(lagsMs.length, "machine")}` : `${formatDuration(lagMs)} behind`;
}

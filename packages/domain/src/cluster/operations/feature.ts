import { minuteMs, parityCountOf, spanText } from "@holdfast/base";
import type { DecideResult } from "../../kernel/decision.ts";
import type { EventOf } from "../../kernel/events.ts";
import { defineEvent, unannounced } from "../../kernel/feature.ts";
import { decided, unchanged } from "../../kernel/refusals.ts";
import { clusterTable, clusterClassOf, readCounter, replicationOf, setCounter } from "../../kernel/state.ts";
import type { TableReader } from "../../store/tables.ts";
import { findMachine, listMachines, type MachineRow } from "../machines/state.ts";
import { chunksText, replicasText } from "../nodes/refusals.ts";
import { listNodes, nodeNameLengthMax } from "../nodes/tables.ts";
import { hasFolderClasses } from "../stripes/class-pass.ts";

const counters = {
  term: "election:term",
  /** The leader time at which the current repair began, or 0 while no repair is in progress. */
  repairBeganAtMs: "repair:beganAtMs",
  repairEndedAtMs: "repair:endedAtMs",
  lastCrashId: (machineId: number) => `crash:${machineId}`,
} as const;

/**
 * The minimum time between two recorded repairs, unless a node has gone down or come up. Without this pause, a slow
 * node could add a repair to the timeline after every upload.
 */
const repairPauseMs = 10 * minuteMs;
/** If a crash is reported more than this long after it happened, the timeline also states the time of the crash. */
const crashDelayMs = 15_000;
const crashesPerReportMax = 32;
const crashReasonLengthMax = 200;

/** Operational events that change no user data: elections, repairs and crashes. */
export const operationsFeature = [
  defineEvent("leaderElected", {
    ...unannounced,
    audit: "none",
    evolve: (tables, { term }) => setCounter(tables, counters.term, term),
    describe: ({ masterId }, tables) => `${masterName(tables, masterId)} was elected leader`,
    timeline: (event, tables) => ({
      kind: "election",
      machineId: machineOfMaster(tables, event.masterId)?.machineId ?? 0,
      detail: `${causeWords(tables, event)}; term ${event.term}`,
    }),
  }),
  defineEvent("repairBegan", {
    ...unannounced,
    audit: "none",
    evolve: (tables, _event, { atMs }) => setCounter(tables, counters.repairBeganAtMs, atMs),
    describe: () => "Repair started",
    timeline: ({ chunkCount }) => ({ kind: "repair", detail: `${chunksText(chunkCount)} with too few replicas` }),
  }),
  defineEvent("repairEnded", {
    ...unannounced,
    audit: "none",
    evolve: (tables, _event, { atMs }) => {
      setCounter(tables, counters.repairBeganAtMs, 0);
      setCounter(tables, counters.repairEndedAtMs, atMs);
    },
    describe: ({ missingCount }, tables) =>
      missingCount === 0
        ? `Repair ended: every chunk has ${protectionText(tables)}`
        : `Repair ended, leaving ${chunksText(missingCount)} without a readable replica`,
    timeline: ({ durationMs, missingCount }) => ({
      kind: "repair",
      severity: missingCount === 0 ? "ok" : "critical",
      detail: `after ${spanText(Math.max(1000, durationMs))}`,
    }),
  }),
  defineEvent("processCrashed", {
    ...unannounced,
    audit: "none",
    evolve: (tables, { machineId, crashId }) => setCounter(tables, counters.lastCrashId(machineId), crashId),
    describe: (event, tables) => {
      const name = `${event.name}${onMachine(tables, findMachine(tables, event.machineId), event.name)}`;
      // A process exits with code 0 after SIGTERM.
      const what = event.reason === "exit code 0" ? "was stopped by another process" : "crashed";
      const times = event.count > 1 ? ` ${event.count} times` : "";
      return `${name} ${what}${times} and was ${event.isRestarted ? "" : "not "}restarted`;
    },
    timeline: ({ machineId, name, reason, isRestarted, ageMs }, tables) => ({
      kind: "failure",
      severity: isRestarted ? "warning" : "critical",
      machineId,
      nodeId: nodeOfProcess(tables, machineId, name),
      detail: ageMs > crashDelayMs ? `${reason}; reported ${spanText(ageMs)} later` : reason,
    }),
  }),
];

function protectionText(tables: TableReader): string {
  const hasOnlyReplicas = parityCountOf(clusterClassOf(tables)) === 0 && !hasFolderClasses(tables);
  return hasOnlyReplicas ? replicasText(replicationOf(tables)) : "the full redundancy of its storage class";
}

/** Records that a master was elected leader, unless the election has already been recorded for this term. */
export function decideLeaderElected(
  tables: TableReader,
  election: Omit<EventOf<"leaderElected">, "kind">,
): DecideResult {
  // An election before the cluster has been initialised is skipped, because `ClusterInitialised` must be the first
  // event.
  if (tables.get(clusterTable, []) === undefined) return unchanged;
  if (readCounter(tables, counters.term) === election.term) return unchanged;
  return decided({ ...election, kind: "leaderElected" });
}

/** Whether the log says that a repair is in progress. */
export function isRepairAnnounced(tables: TableReader): boolean {
  return readCounter(tables, counters.repairBeganAtMs) !== 0;
}

/** Records that a repair has begun, unless it has already been recorded or the previous repair ended too recently. */
export function decideRepairBegan(tables: TableReader, chunkCount: number, atMs: number): DecideResult {
  if (isRepairAnnounced(tables)) return unchanged;
  const endedAtMs = readCounter(tables, counters.repairEndedAtMs);
  const isDue =
    endedAtMs === 0 ||
    atMs - endedAtMs >= repairPauseMs ||
    listNodes(tables).some(({ changedAtMs }) => changedAtMs > endedAtMs);
  return isDue ? decided({ kind: "repairBegan", chunkCount }) : unchanged;
}

/** Records the end of a repair, but only if its beginning was recorded. */
export function decideRepairEnded(tables: TableReader, missingCount: number, atMs: number): DecideResult {
  if (!isRepairAnnounced(tables)) return unchanged;
  const durationMs = Math.max(0, atMs - readCounter(tables, counters.repairBeganAtMs));
  return decided({ kind: "repairEnded", durationMs, missingCount });
}

type Crash = Omit<EventOf<"processCrashed">, "kind" | "machineId">;

/** Returns the events for the crashes in a machine's report. A repeated report produces no events. */
export function eventsOfCrashes(
  tables: TableReader,
  machineId: number,
  crashes: readonly Crash[],
): readonly EventOf<"processCrashed">[] {
  const lastId = readCounter(tables, counters.lastCrashId(machineId));
  return crashes
    .slice(crashes.findLastIndex(({ crashId }) => crashId === lastId) + 1)
    .slice(-crashesPerReportMax)
    .map((crash) => ({
      ...crash,
      kind: "processCrashed",
      machineId,
      name: oneLine(crash.name, nodeNameLengthMax),
      reason: oneLine(crash.reason, crashReasonLengthMax),
    }));
}

/**
 * Returns a master's display name, such as "master-2". In a cluster with several machines, it includes the machine:
 * "master-2 on attic".
 */
export function masterName(tables: TableReader, masterId: number): string {
  const name = `master-${masterId}`;
  return `${name}${onMachine(tables, machineOfMaster(tables, masterId), name)}`;
}

function causeWords(tables: TableReader, { masterId, previousLeaderId, cause }: EventOf<"leaderElected">): string {
  if (previousLeaderId === 0) return "it had just started and found no leader";
  if (previousLeaderId === masterId) return "it had lost its majority";
  return `${masterName(tables, previousLeaderId)} ${cause === "transfer" ? "transferred leadership" : "stopped responding"}`;
}

function onMachine(tables: TableReader, machine: MachineRow | undefined, processName: string): string {
  const isObvious = machine === undefined || machine.name === processName || listMachines(tables).length === 1;
  return isObvious ? "" : ` on ${machine.name}`;
}

function machineOfMaster(tables: TableReader, masterId: number): MachineRow | undefined {
  return listMachines(tables).find(({ masters }) => masters.some(({ id }) => id === masterId));
}

/**
 * Returns the id of the node that a process runs, or 0 if the process is not a node. On a machine that joined the
 * cluster, the process "node-1" runs the node that is named after the machine.
 */
function nodeOfProcess(tables: TableReader, machineId: number, processName: string): number {
  if (!processName.startsWith("node-")) return 0;
  const nodeIds = findMachine(tables, machineId)?.nodeIds ?? [];
  const named = listNodes(tables).find(({ nodeId, name }) => name === processName && nodeIds.includes(nodeId));
  return named?.nodeId ?? (nodeIds.length === 1 ? nodeIds[0] : undefined) ?? 0;
}

function oneLine(text: string, lengthMax: number): string {
  return text.slice(0, lengthMax).replaceAll(/[\p{Cc}\p{Cs}]/gu, " ");
}

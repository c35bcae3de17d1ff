import { setTimeout as delay } from "node:timers/promises";
import type { GetClusterStatusResponse } from "@holdfast/proto/master/v1/status";
import { formatBytes, HoldfastError, listFewWords, must } from "@holdfast/base";
import type { GetOverviewResponse, Machine } from "@holdfast/proto/machines/v1/machines";
import { formatTable, formatTime } from "../output.ts";
import type { Session } from "../session.ts";
import { withRetries } from "../transfer/retry.ts";

const reportPollMs = 200;

/** The overview and the status of the cluster at the same moment. */
interface Snapshot {
  readonly overview: GetOverviewResponse;
  readonly status: GetClusterStatusResponse;
}

/** Requests the machines and problems of the cluster. Errors: denied, unavailable. */
export function readOverview(session: Session, signal?: AbortSignal): Promise<GetOverviewResponse> {
  return withRetries(() => session.overview.getOverview({}), signal);
}

/** Requests the overview together with the status, as the Admin page does. Errors: denied, unavailable. */
export async function readSnapshot(session: Session, signal?: AbortSignal): Promise<Snapshot> {
  const overview = await withRetries(() => session.overview.getOverview({ withStatus: true }), signal);
  return { overview, status: must(overview.status, "the status was requested") };
}

/**
 * Like `readSnapshot`, but waits until a new leader has either heard from every machine and node or declared it dead.
 * If that has not happened by `untilMs` (a `performance.now` time), `isComplete` is false and problems may be missing.
 * Errors: denied, unavailable.
 */
export async function readCompleteSnapshot(
  session: Session,
  untilMs: number,
  signal?: AbortSignal,
): Promise<Snapshot & { readonly isComplete: boolean }> {
  for (;;) {
    const snapshot = await readSnapshot(session, signal);
    const isComplete = snapshot.overview.problems.every(({ kind }) => kind !== "reports_pending");
    if (isComplete || performance.now() > untilMs) return { ...snapshot, isComplete };
    await delay(reportPollMs, undefined, { signal });
  }
}

/** Names the dead machines and nodes, with a space after the sentence; empty if there are none. */
export function deadSentence({ problems }: GetOverviewResponse): string {
  const dead = problems.filter(({ kind }) => kind === "machine_away" || kind === "node_away");
  if (dead.length < 2) return dead.map(({ title }) => `${title}. `).join("");
  return `${listFewWords(dead.map(({ subject }) => subject))} are dead. `;
}

/** Says how much space is left for files. The result is empty while that is not known. */
export function roomForFilesSentence({ capacity }: GetOverviewResponse): string {
  if (capacity?.roomBytes === undefined) return "";
  const room = `Room for ${formatBytes(Number(capacity.zoneRoomBytes ?? capacity.roomBytes))} more files`;
  if (capacity.zoneRoomBytes === undefined) return `${room}.`;
  return `${room} with every replica in another zone; ${capacity.firstFullZone || "the unnamed zone"} fills first.`;
}

/**
 * Finds a machine by name. Errors: `notFound`; `precondition` if it has the id 0, which means that it has no supervisor
 * that could execute a command.
 */
export function findMachine({ machines }: GetOverviewResponse, name: string): Machine {
  const machine = machines.find((each) => each.name === name);
  if (machine === undefined)
    throw new HoldfastError(
      "notFound",
      `There is no machine "${name}"; there are: ${machines.map((each) => each.name).join(", ")}.`,
    );
  if (machine.machineId === 0)
    throw new HoldfastError(
      "precondition",
      `${name} was not started by \`holdfast join\`. Use \`holdfast admin node\` for its nodes.`,
    );
  return machine;
}

/** The overview for `--json`, with the fields of machines.proto. */
export function overviewDocument(overview: GetOverviewResponse): Record<string, unknown> {
  const { machines, tolerance, problems, featureLevel, capacity } = overview;
  const json = JSON.stringify({ machines, tolerance, problems, featureLevel, capacity }, (key, value: unknown) => {
    // The protobuf library adds fields such as `$typeName`.
    if (key.startsWith("$")) return undefined;
    return typeof value === "bigint" ? Number(value) : value;
  });
  return JSON.parse(json) as Record<string, unknown>;
}

/** Says which failures the cluster would survive now, and what would improve that. */
export function toleranceText({ tolerance }: GetOverviewResponse): string {
  const { sentence = "", detail = "", nextStep = "" } = tolerance ?? {};
  return [sentence, detail, nextStep && `Next step: ${nextStep}`].filter((part) => part !== "").join(" ");
}

/** Formats each problem as two lines: its cause, and what to do about it. */
export function problemLines({ problems }: GetOverviewResponse): readonly string[] {
  return problems.map(({ severity, title, cause, action }) => `${severity}: ${title}. ${cause}\n  ${action}`);
}

/** Formats all machines as a table. */
export function machinesTable({ machines }: GetOverviewResponse): string {
  return formatTable(
    ["MACHINE", "ADDRESS", "STATE", "MASTER", "NODES", "GATEWAY", "FREE", "VERSION", "BACKUP", "MUST STAY"],
    machines.map(({ name, host, liveness, masterRole, nodeIds, gatewayUrl, condition, mustStayReason }) => [
      name,
      host,
      liveness,
      masterRole || "-",
      nodeIds.length,
      gatewayUrl || "-",
      condition === undefined || liveness !== "live" ? "?" : formatBytes(Number(condition.diskFreeBytes)),
      condition?.version ?? "-",
      condition === undefined || condition.backupAtMs === 0n ? "-" : formatTime(condition.backupAtMs),
      mustStayReason || "-",
    ]),
  );
}

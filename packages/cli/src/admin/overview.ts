import { setTimeout as delay } from "node:timers/promises";
import type { GetClusterStatusResponse } from "@holdfast/proto/master/v1/status";
import { formatBytes, HoldfastError, listFewWords, must } from "@holdfast/base";
import type { GetOverviewResponse, Machine } from "@holdfast/proto/machines/v1/machines";
import { formatTable, formatTime } from "../output.ts";
import type { Session } from "../session.ts";
import { withRetries } from "../transfer/retry.ts";

const reportPollMs = 200;

/** Errors: denied, unavailable. */
export function readOverview(session: Session, signal?: AbortSignal): Promise<GetOverviewResponse> {
  return withRetries(() => session.overview.getOverview({}), signal);
}

/** The overview and the status of the same moment, as the Admin page has them. Errors: denied, unavailable. */
export async function readSnapshot(
  session: Session,
  signal?: AbortSignal,
): Promise<{ readonly overview: GetOverviewResponse; readonly status: GetClusterStatusResponse }> {
  const overview = await withRetries(() => session.overview.getOverview({ withStatus: true }), signal);
  return { overview, status: must(overview.status, "the status was requested") };
}

/**
 * Like `readSnapshot`, but waits until `untilMs` (of `performance.now`) for a new leader to hear of every machine and
 * node, or to call them dead. Before that, problems may be missing. Errors: denied, unavailable.
 */
export async function readCompleteSnapshot(
  session: Session,
  untilMs: number,
  signal?: AbortSignal,
): Promise<Awaited<ReturnType<typeof readSnapshot>> & { readonly isComplete: boolean }> {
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

/** How many more files fit; empty while that is not known. */
export function roomForFilesSentence({ capacity }: GetOverviewResponse): string {
  if (capacity?.roomBytes === undefined) return "";
  const room = `Room for ${formatBytes(Number(capacity.zoneRoomBytes ?? capacity.roomBytes))} more files`;
  if (capacity.zoneRoomBytes === undefined) return `${room}.`;
  return `${room} with every replica in another zone; ${capacity.firstFullZone || "the unnamed zone"} fills first.`;
}

/** Errors: notFound, precondition (it has no supervisor that could follow a command). */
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
export function overviewDocument({
  machines,
  tolerance,
  problems,
  featureLevel,
  capacity,
}: GetOverviewResponse): Record<string, unknown> {
  const plain = (key: string, value: unknown): unknown =>
    key.startsWith("$") ? undefined : typeof value === "bigint" ? Number(value) : value;
  return JSON.parse(JSON.stringify({ machines, tolerance, problems, featureLevel, capacity }, plain)) as Record<
    string,
    unknown
  >;
}

/** What can fail now, with the next step. */
export function toleranceText({ tolerance }: GetOverviewResponse): string {
  const { sentence = "", detail = "", nextStep = "" } = tolerance ?? {};
  return [sentence, detail, nextStep && `Next step: ${nextStep}`].filter((part) => part !== "").join(" ");
}

/** Two lines for each problem. */
export function problemLines({ problems }: GetOverviewResponse): readonly string[] {
  return problems.map(({ severity, title, cause, action }) => `${severity}: ${title}. ${cause}\n  ${action}`);
}

/** A line for each machine. */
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
      condition === undefined || condition.backupAtMs === 0n ? "-" : formatTime(Number(condition.backupAtMs)),
      mustStayReason || "-",
    ]),
  );
}

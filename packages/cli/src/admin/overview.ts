import { formatBytes, HoldfastError } from "@holdfast/base";
import type { GetOverviewResponse, Machine } from "@holdfast/proto/machines/v1/machines";
import { formatTable, formatTime } from "../output.ts";
import type { Session } from "../session.ts";
import { withRetries } from "../transfer/retry.ts";

/** Errors: denied, unavailable. */
export function readOverview(session: Session, signal?: AbortSignal): Promise<GetOverviewResponse> {
  return withRetries(() => session.overview.getOverview({}), signal);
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
}: GetOverviewResponse): Record<string, unknown> {
  const plain = (key: string, value: unknown): unknown =>
    key.startsWith("$") ? undefined : typeof value === "bigint" ? Number(value) : value;
  return JSON.parse(JSON.stringify({ machines, tolerance, problems, featureLevel }, plain)) as Record<string, unknown>;
}

/** What can fail now, with the next step. */
export function toleranceText({ tolerance }: GetOverviewResponse): string {
  const { sentence = "", nextStep = "" } = tolerance ?? {};
  return nextStep === "" ? sentence : `${sentence} Next step: ${nextStep}`;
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
      condition === undefined ? "-" : formatBytes(Number(condition.diskFreeBytes)),
      condition?.version ?? "-",
      condition === undefined || condition.backupAtMs === 0n ? "-" : formatTime(Number(condition.backupAtMs)),
      mustStayReason || "-",
    ]),
  );
}

import { setTimeout as delay } from "node:timers/promises";
import { toJson, type DescMessage, type MessageShape } from "@bufbuild/protobuf";
import { errorMessageOf, isHoldfastError, must } from "@holdfast/base";
import {
  jsonText,
  openRedactor,
  unpackDiagnostics,
  type Diagnostics,
  type Redactor,
} from "@holdfast/observability/support";
import {
  GetOverviewResponseSchema,
  type GetOverviewResponse,
  type Machine,
} from "@holdfast/proto/machines/v1/machines";
import type { LoggedEvent } from "@holdfast/proto/master/v1/status";
import { SupportService } from "@holdfast/proto/support/v1/support";
import { edgeClient, type Session } from "../session.ts";

/** Something that the bundle lacks. */
export interface MissingPart {
  readonly name: string;
  readonly reason: string;
}

/** The content of a support bundle. All of its text has been redacted. */
export interface BundleContent {
  readonly files: Diagnostics;
  readonly answeredNames: readonly string[];
  /** The machines that did not answer. */
  readonly notAnswering: readonly MissingPart[];
  /** Other parts that could not be collected. */
  readonly missing: readonly MissingPart[];
}

export interface Collecting {
  readonly pseudonymKey: Uint8Array;
  /** How long to wait for each request, and for the machines' answers. */
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

const pollMs = 500;
const eventCountsMax = { cluster: 1000, all: 200 };
/** Machines beyond this total are left out, so that the bundle of a large cluster can still be attached to a report. */
const packedBytesMax = 20 * 1024 * 1024;

/** Collects the status, events and diagnostics of a running cluster. Errors: unauthenticated, denied, unavailable. */
export async function collectFromCluster(session: Session, collecting: Collecting): Promise<BundleContent> {
  const { pseudonymKey, timeoutMs, signal } = collecting;
  const overview = await session.overview.getOverview({ withStatus: true }, { signal, timeoutMs });
  const knownNames = namesIn(overview);
  const redactor = await openRedactor(pseudonymKey, knownNames);
  const { status, ...machines } = plainJson(GetOverviewResponseSchema, overview);
  const files: Record<string, string> = {
    "status.json": jsonText(redactor.value(status)),
    "machines.json": jsonText(redactor.value(machines)),
  };
  const missing: MissingPart[] = [];
  for (const [name, isClusterOnly] of [
    ["cluster-events.jsonl", true],
    ["recent-changes.jsonl", false],
  ] as const) {
    const limit = isClusterOnly ? eventCountsMax.cluster : eventCountsMax.all;
    try {
      const { events } = await session.admin.listEvents({ isClusterOnly, limit }, { signal, timeoutMs });
      files[name] = events
        .toReversed()
        .map((event) => eventLine(redactor, event, isClusterOnly))
        .join("");
    } catch (error) {
      signal.throwIfAborted();
      missing.push({ name, reason: redactor.text(errorMessageOf(error)) });
    }
  }
  const { answers, failure } = await awaitMachines(session, overview.machines, knownNames, collecting);
  const [answeredNames, notAnswering]: [string[], MissingPart[]] = [[], []];
  for (const machine of overview.machines) {
    const { name, machineId } = machine;
    const answer = answers.get(machineId) ?? silenceReason(machine, failure && redactor.text(failure));
    if (typeof answer === "string") notAnswering.push({ name, reason: answer });
    else {
      answeredNames.push(name);
      for (const [file, text] of Object.entries(answer))
        files[`machines/${name.replace(/^\.|[^\w.-]/g, "_")}/${file}`] = text;
    }
  }
  return { files, answeredNames, notAnswering, missing };
}

function namesIn({ machines, status }: GetOverviewResponse): string[] {
  const { nodes, masters } = must(status, "the status was requested");
  const names = [
    ...machines.flatMap(({ name, host, zone }) => [name, host, zone]),
    ...[...nodes, ...masters].flatMap(({ name, address }) => [name, address.replace(/:\d+$/, "")]),
  ];
  return [...new Set(names)].filter((name) => name !== "");
}

/** Converts a message to JSON in which 64-bit integers are numbers, so that they are not mistaken for text. */
function plainJson<Schema extends DescMessage>(schema: Schema, message: MessageShape<Schema>): Record<string, unknown> {
  const merge = (json: unknown, original: unknown): unknown => {
    if (typeof original === "bigint") return Number(original);
    if (typeof json !== "object" || json === null) return json;
    const originalAt = (key: string | number): unknown => Reflect.get(Object(original), key);
    if (Array.isArray(json)) return json.map((item, index) => merge(item, originalAt(index)));
    return Object.fromEntries(Object.entries(json).map(([key, item]) => [key, merge(item, originalAt(key))]));
  };
  return merge(toJson(schema, message, { alwaysEmitImplicit: true }), message) as Record<string, unknown>;
}

/** The descriptions of events about files and accounts consist mostly of names, so they are left out entirely. */
function eventLine(redactor: Redactor, event: LoggedEvent, isClusterOnly: boolean): string {
  const { index, atMs, actor, type, kind, severity, summary, detail } = event;
  const description = isClusterOnly && kind !== "account" ? { summary, detail } : {};
  const fields = { index: Number(index), time: new Date(Number(atMs)).toISOString(), type, kind, severity, actor };
  return `${JSON.stringify(redactor.value({ ...fields, ...description }))}\n`;
}

/**
 * Polls the leader until every machine that is not offline has answered, or the time is up. Each answer is either the
 * machine's files or the reason why they cannot be used. `failure` is the error of the last call, if it failed.
 */
async function awaitMachines(
  { profile }: Session,
  machines: readonly Machine[],
  knownNames: string[],
  { pseudonymKey, timeoutMs, signal }: Collecting,
): Promise<{ readonly answers: ReadonlyMap<number, Diagnostics | string>; readonly failure: string | undefined }> {
  const support = edgeClient(SupportService, profile);
  const expected = machines.filter(({ machineId, liveness }) => machineId !== 0 && liveness !== "away");
  const answers = new Map<number, Diagnostics | string>();
  const untilMs = performance.now() + timeoutMs;
  let failure: string | undefined;
  let packedBytes = 0;
  while (expected.some(({ machineId }) => !answers.has(machineId)) && performance.now() < untilMs) {
    const request = { request: { pseudonymKey, knownNames }, receivedMachineIds: [...answers.keys()] };
    try {
      for (const { machineId, files } of (await support.collectDiagnostics(request, { signal, timeoutMs })).machines) {
        packedBytes += files.length;
        const hasRoom = files.length > 0 && packedBytes <= packedBytesMax;
        answers.set(machineId, hasRoom ? unpacked(files) : "Its diagnostics did not fit into the bundle.");
      }
      failure = undefined;
    } catch (error) {
      signal.throwIfAborted();
      if (!isHoldfastError(error)) throw error;
      failure = error.message;
      // Only these errors go away by waiting.
      if (!isHoldfastError(error, "unavailable", "deadline", "notLeader", "tooBusy")) break;
    }
    await delay(pollMs, undefined, { signal });
  }
  return { answers, failure };
}

function unpacked(files: Uint8Array): Diagnostics | string {
  try {
    return unpackDiagnostics(files);
  } catch {
    // Decompression and validation throw different errors. One bad answer must not prevent the bundle.
    return "Its diagnostics were malformed.";
  }
}

function silenceReason({ machineId, liveness }: Machine, failure: string | undefined): string {
  if (machineId === 0) return "It has no supervisor, because its roles were started separately.";
  if (liveness === "away") return "It is offline.";
  if (failure === undefined)
    return "It did not answer in time. It may be busy, or run a version without support bundles.";
  return `It could not be asked. The gateway or the leader may run a version without support bundles. The error was: ${failure}`;
}

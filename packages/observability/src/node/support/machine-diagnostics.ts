import { readdir, readFile, statfs } from "node:fs/promises";
import { availableParallelism, loadavg, release, totalmem, uptime } from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { gunzipSync, gzip } from "node:zlib";
import {
  dataFolderNames,
  errorMessageOf,
  HoldfastError,
  ignoreMissingFile,
  parseObject,
  runFolderNames,
} from "@holdfast/base";
import { installation, readMemoryLimit, readVersion } from "@holdfast/runtime/node";
import { redactLogLine, redactMetrics, redactSettings } from "../../support/redact-formats.ts";
import type { Redactor } from "../../support/redactor.ts";
import { readLogTail } from "./log-tail.ts";

/** Maps the names of files to their redacted text. */
export type Diagnostics = Readonly<Record<string, string>>;

/** What only a running machine knows about itself. */
export interface RunningState {
  readonly settings: Readonly<Record<string, string>>;
  /** The response of the gateway's `/metrics`, if there was one. */
  readonly gatewayMetrics: string | undefined;
}

/** The logs share one limit, and the metrics share another. */
const lengthsMax = { logs: 2 * 1024 * 1024, metrics: 1024 * 1024 };
const packedContentBytesMax = 8 * 1024 * 1024;
const probeTimeoutMs = 3000;
const logName = /^(?:master|node|gateway)-\d{1,3}\.log$/;
const healthPortName = /^((?:master|node)-\d{1,3})-health$/;

/**
 * Collects the diagnostics of the machine with this data folder, whether it is running or stopped. It reads only logs
 * and port numbers, and changes nothing. Parts that cannot be read are listed in `machine.json`.
 */
export async function collectDiagnostics(
  dataPath: string,
  redactor: Redactor,
  running?: RunningState,
): Promise<Diagnostics> {
  const runPath = path.join(dataPath, dataFolderNames.run);
  const files: Record<string, string> = {};
  const unreadable: { readonly part: string; readonly reason: string }[] = [];
  const attempt = <T>(part: string, work: Promise<T>): Promise<T | undefined> =>
    work.catch((error: unknown) => void unreadable.push({ part, reason: errorMessageOf(error) }));

  const logs = ((await attempt("logs", readdir(runPath))) ?? []).filter((name) => logName.test(name));
  for (const name of logs) {
    const tail = readLogTail(path.join(runPath, name), lengthsMax.logs / logs.length, (line) =>
      redactLogLine(redactor, line),
    );
    const text = await attempt(name, tail);
    if (text !== undefined) files[`logs/${name}`] = text;
  }
  const roles = (await attempt("ports", probeRoles(runPath))) ?? [];
  const answers = [...roles, { name: "gateway-1", metrics: running?.gatewayMetrics }];
  for (const { name, metrics } of answers)
    if (metrics !== undefined)
      files[`metrics/${name}.txt`] = redactMetrics(redactor, metrics.slice(0, lengthsMax.metrics / answers.length));
  if (running !== undefined) files["settings.json"] = jsonText(redactSettings(redactor, running.settings));

  const disk = await attempt("disk", statfs(dataPath));
  const state = redactor.value({
    disk: disk && { sizeBytes: disk.blocks * disk.bsize, freeBytes: disk.bavail * disk.bsize },
    roles: roles.map(({ name, readiness }) => ({ name, isAnswering: readiness !== undefined, readiness })),
    unreadable,
  });
  return { ...files, "machine.json": jsonText(Object.assign(describeSystem(), state)) };
}

/** Describes this installation and the system that it runs on. */
export function describeSystem(): Record<string, unknown> {
  return {
    holdfast: readVersion(),
    installation: installation(),
    node: process.version,
    system: `${process.platform} ${release()} ${process.arch}`,
    coreCount: availableParallelism(),
    loadAverage: loadavg(),
    memoryBytes: totalmem(),
    memoryLimitBytes: readMemoryLimit().limitBytes,
    uptimeSeconds: Math.round(uptime()),
    time: new Date().toISOString(),
  };
}

/** Asks each master and node for its readiness and metrics. Both are undefined if the role does not answer. */
async function probeRoles(runPath: string) {
  const ports = parseObject(
    (await readFile(path.join(runPath, runFolderNames.ports), "utf8").catch(ignoreMissingFile)) ?? "",
  );
  const get = (port: unknown, page: string): Promise<string | undefined> =>
    fetch(`http://127.0.0.1:${Number(port)}/${page}`, { signal: AbortSignal.timeout(probeTimeoutMs) })
      .then((response) => response.text())
      .then(
        (text) => text.trim(),
        () => undefined,
      );
  const roles = Object.entries(ports ?? {}).flatMap(([key, port]) => {
    const name = healthPortName.exec(key)?.[1];
    return name === undefined ? [] : [{ name, port }];
  });
  return Promise.all(
    roles.map(async ({ name, port }) => ({
      name,
      readiness: await get(port, "readyz"),
      metrics: await get(port, "metrics"),
    })),
  );
}

/** Formats a file of a support bundle. */
export function jsonText(value: unknown): string {
  return `${JSON.stringify(value, undefined, 2)}\n`;
}

/** Encodes diagnostics for `MachineDiagnostics.files`. */
export function packDiagnostics(files: Diagnostics): Promise<Uint8Array> {
  return promisify(gzip)(JSON.stringify(files));
}

/**
 * Decodes `MachineDiagnostics.files`. Throws if the data is malformed or too large, or if a name could point outside
 * the machine's folder in the bundle.
 */
export function unpackDiagnostics(packed: Uint8Array): Diagnostics {
  const files = parseObject(gunzipSync(packed, { maxOutputLength: packedContentBytesMax }).toString());
  const isValid = ([name, text]: [string, unknown]): boolean =>
    /^(?:[a-z]+\/)?[\w-]+\.[a-z]+$/.test(name) && typeof text === "string";
  if (files !== undefined && Object.entries(files).every(isValid)) return files as Diagnostics;
  throw new HoldfastError("internal", "The machine sent malformed diagnostics.");
}

/** The child process that runs one off-site job. The gateway kills it after its outcome, and it ends with the gateway. */
import { mkdir, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { handledElsewhere, ignoreSystemError, mebibyte, minuteMs, secondMs } from "@holdfast/base";
import { createFileBytes, createMasterClient } from "@holdfast/client";
import { createLogger, createMetrics, limitWarnings } from "@holdfast/observability";
import { parseLocation } from "@holdfast/offsite";
import { createNodePorts, openIndexCache, openTarget } from "@holdfast/offsite/node";
import { createGrpcNetwork } from "@holdfast/rpc/node";
import { ClusterTrust } from "@holdfast/trust";
import { createOwnMachine } from "../../node/own-machine.ts";
import type { JobOrder, JobStatus } from "../job-order.ts";
import type { OpenedTarget } from "../work/job-context.ts";
import { runJob } from "../work/run-job.ts";
import { checkDirectory, checkEndpoint } from "./check-location.ts";
import type { ClusterAccess, GatewayMessage, JobMessage, ProcessSettings } from "./job-messages.ts";

const statusIntervalMs = 250;
/** A node slows down background reads on purpose, so asking a second node early would only double the load. */
const readLimits = { hedgeAfterMs: { min: 10 * secondMs, max: 10 * secondMs }, tryTimeoutMs: 2 * minuteMs };
/** A backup keeps three objects in memory, so a small machine writes smaller ones. */
const littleMemory = { limitBytes: 1024 * mebibyte, objectBytes: 8 * mebibyte };

const stopping = new AbortController();
let useAccess = (_access: ClusterAccess): void => undefined;

process.umask(0o077);
// A normal exit would wait for a write to a network file system that hangs.
process.on("disconnect", () => process.kill(process.pid, "SIGKILL"));
process.on("message", (message: GatewayMessage) => {
  if (message.kind === "stop") stopping.abort();
  else if (message.kind === "access") useAccess(message.access);
  // A rejection is a bug. It ends the process, and the gateway logs the stack.
  else void run(message.order, message.settings, message.access);
});

function send(message: JobMessage): void {
  process.send?.(message, handledElsewhere);
}

const gatewayLogger = createLogger((level, event, boundFields, fields) => {
  if (level !== "debug") send({ kind: "log", level, event, fields: { ...boundFields, ...fields } });
});

async function run(order: JobOrder, settings: ProcessSettings, firstAccess: ClusterAccess): Promise<void> {
  const basics = createNodePorts();
  const logger = { ...gatewayLogger, warn: limitWarnings(gatewayLogger, basics.clock) };
  const ports = { ...basics, logger, metrics: createMetrics() };
  let access = firstAccess;
  const security = access.tls && new ClusterTrust(order.clusterId, access.tls);
  useAccess = (newer) => {
    if (newer.tls !== undefined && newer.tls.own?.certificate !== access.tls?.own?.certificate)
      security?.use(newer.tls);
    access = newer;
  };
  const network = createGrpcNetwork({
    ...ports,
    isTrustedNetwork: settings.trustedNetwork,
    ...(security && { security }),
  });
  const masters = createMasterClient({ ...ports, network, addresses: () => access.masters });
  const bytes = createFileBytes({
    ...ports,
    network,
    masters,
    owner: settings.name,
    machine: createOwnMachine(),
    limits: readLimits,
  });
  const cacheFolder = await prepareCache(settings, order);
  let unsent: JobStatus | undefined;
  setInterval(() => {
    if (unsent !== undefined) send({ kind: "status", status: unsent });
    unsent = undefined;
  }, statusIntervalMs);
  const outcome = await runJob(
    {
      ...ports,
      network,
      masters,
      bytes,
      temporaryFolder: cacheFolder ?? tmpdir(),
      openTarget: () => open(order, settings, cacheFolder),
    },
    order,
    (status) => (unsent = status),
    stopping.signal,
  );
  send({ kind: "outcome", outcome });
}

/**
 * Creates the folder for the targets' indexes, and deletes the indexes of removed targets. Returns undefined if the
 * gateway has no cache folder or cannot write to it. The job then reads the index from the target.
 */
async function prepareCache(
  { cacheDirectory }: ProcessSettings,
  { targetNames, settings }: JobOrder,
): Promise<string | undefined> {
  if (cacheDirectory === "") return undefined;
  const folder = path.resolve(cacheDirectory, "offsite");
  const keptNames = [...targetNames, settings.name].map(indexFolderName);
  try {
    await mkdir(folder, { recursive: true });
    for (const name of await readdir(folder))
      if (name.startsWith(indexFolderName("")) && !keptNames.includes(name))
        await rm(path.join(folder, name), { recursive: true, force: true });
    return folder;
  } catch (error) {
    return ignoreSystemError(error);
  }
}

function indexFolderName(targetName: string): string {
  return `index-${targetName}`;
}

async function open(
  { settings: target, credentials, dataDisks }: JobOrder,
  settings: ProcessSettings,
  cacheFolder: string | undefined,
): Promise<OpenedTarget> {
  const { endpoint, region } = target;
  const location = parseLocation(target.location);
  const folders = [settings.dataDirectory, settings.cacheDirectory];
  const isOnDataDisk = location.kind === "directory" && (await checkDirectory(location.path, { folders, dataDisks }));
  if (location.kind === "s3") await checkEndpoint(endpoint, location.bucket);
  return {
    target: openTarget(location, credentials && { ...credentials, endpoint, region }),
    cache: cacheFolder === undefined ? undefined : openIndexCache(path.join(cacheFolder, indexFolderName(target.name))),
    objectBytes: settings.memoryLimitBytes < littleMemory.limitBytes ? littleMemory.objectBytes : undefined,
    isOnDataDisk,
  };
}

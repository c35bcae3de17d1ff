import { existsSync } from "node:fs";
import { readdir, readFile, rm } from "node:fs/promises";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { HoldfastError } from "@holdfast/base";
import {
  closeToOthers,
  type EnvironmentSettings,
  makeFilesPrivate,
  writeFileDurably,
  shownHost,
} from "@holdfast/runtime/node";
import { openAuthority, type CertificateAuthority } from "@holdfast/trust";
import { keepAuthorityFile } from "@holdfast/trust/node";
import { claimDataDirectory, type DataDirectory, isOurProcess } from "./data-directory.ts";
import { createJoinFiles, type JoinFiles, nodeNameOf } from "./join-files.ts";
import { LocalNodes, type NodeProcess } from "./local-nodes.ts";
import { keepLogsShort } from "./log-files.ts";
import { openLocalNodesFile } from "./local-nodes-file.ts";
import { listenForGateway } from "./local-nodes-listener.ts";
import { ensurePageBuilt } from "./page-build.ts";
import {
  type ClusterShape,
  masterPortNames,
  planGateway,
  planMasters,
  plannedNodeNames,
  planNode,
  portNamesOf,
} from "./plan.ts";
import { openPortRegistry, type PortRegistry } from "./port-registry.ts";
import { requireOwnAddress, requirePort } from "./ports.ts";
import { probeGateway } from "./probe-gateway.ts";
import { createProcessMaker, type ProcessMaker } from "./process-maker.ts";
import { refuseLostMasters, restoreBackup } from "./restore.ts";
import { keepSecretFile, writeSecretFile } from "./secret-file.ts";
import { type ClusterSettings, gatewayFlags } from "./settings.ts";

export interface LocalCluster {
  /** URL for users, such as "http://127.0.0.1:8080". */
  readonly origin: string;
  /** With `--https private`: the certificate that devices have to trust, in PEM. */
  readonly siteAuthority: string | undefined;
  /** One-time link for creating the first account; undefined if there is an account. */
  setupLink(): Promise<string | undefined>;
  /** One-time link for `--recover-account`; undefined if that account is missing or disabled. */
  recoveryLink(): Promise<string | undefined>;
  /** Stops the processes in reverse order and releases the data directory. */
  stop(): Promise<void>;
}

export interface ClusterOptions {
  /** Path of the repository. */
  readonly root: string;
  /** Base of a relative `data` path. */
  readonly callerDirectory: string;
  /** Settings for accounts are passed on to the gateway. */
  readonly environment: EnvironmentSettings;
  /** Called with messages for the user. */
  readonly report: (line: string) => void;
  /** Aborts when the cluster has to stop, also during the start. */
  readonly signal: AbortSignal;
}

const stopGraceMs = 10_000;
const readyTimeoutMs = 80_000;

/**
 * Starts all processes and waits until users can sign in and upload. If it fails, everything is stopped. Errors:
 * `precondition`.
 */
export async function startCluster(settings: ClusterSettings, options: ClusterOptions): Promise<LocalCluster> {
  await requirePort(settings.port, settings.host);
  if (settings.httpPort !== 0 || settings.https === "acme")
    await requirePort(settings.httpPort || 80, settings.host, "--http-port");
  await requireOwnAddress(settings.advertiseHost);
  const data = await openData(settings, options);
  const undo: (() => Promise<void>)[] = [() => data.release()];
  const stop = async (): Promise<void> => {
    for (let step = undo.pop(); step !== undefined; step = undo.pop()) await step();
  };
  const endShortening = keepLogsShort(data.runPath);
  undo.push(async () => endShortening());
  try {
    const openReason = await closeToOthers(data.path);
    if (openReason !== undefined) options.report(openReason);
    await endLeftovers(data, options.report);
    for (const link of ["setup-url", "recovery-url"]) await rm(path.join(data.runPath, link), { force: true });
    const refusal = await startProcesses(settings, data, { ...options, onStop: (step) => undo.push(step) });
    const scheme = settings.https === "off" && settings.tlsCertificate === "" ? "http" : "https";
    const origin = `${scheme}://${settings.host.includes(":") ? `[${settings.host}]` : settings.host}:${settings.port}`;
    await waitUntilReady(origin, { runPath: data.runPath, signal: options.signal, refusal });
    const setupLink = async (): Promise<string | undefined> => readText(path.join(data.runPath, "setup-url"));
    const recoveryLink = async (): Promise<string | undefined> => readText(path.join(data.runPath, "recovery-url"));
    const shownOrigin =
      settings.publicUrl.replace(/\/+$/, "") || `${scheme}://${shownHost(settings.host)}:${settings.port}`;
    const siteAuthority = settings.https === "private" ? await probeGateway(`${origin}/holdfast.crt`) : undefined;
    return { origin: shownOrigin, siteAuthority, setupLink, recoveryLink, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

function openData(settings: ClusterSettings, { callerDirectory, report }: ClusterOptions): Promise<DataDirectory> {
  const dataPath = path.resolve(callerDirectory, settings.data);
  const masters = Number(settings.masters);
  return claimDataDirectory(dataPath, { masters, chunkSizeBytes: settings.chunkSizeBytes }, () => {
    if (settings.restore === "") return refuseLostMasters(dataPath);
    const backupPath = path.resolve(callerDirectory, settings.restore);
    const keyFile = path.resolve(callerDirectory, settings.restoreKeyFile || path.join(backupPath, "backup.key"));
    return restoreBackup(dataPath, { backupPath, keyFile, masters, report });
  });
}

/**
 * Starts masters, chunkservers and the gateway. They are stopped in reverse order, so that the gateway can finish its
 * requests. Returns a function that says why the cluster will never be ready; empty while it may be.
 */
async function startProcesses(
  settings: ClusterSettings,
  data: DataDirectory,
  options: ClusterOptions & { readonly onStop: (step: () => Promise<void>) => void },
): Promise<() => string> {
  const { onStop } = options;
  const pagePath = await ensurePageBuilt(options.root, process.execPath, options.report);
  // Not earlier, because other users of the machine may need to read the built page.
  makeFilesPrivate();
  const basePort = settings.basePort === 0 ? undefined : settings.basePort;
  const hosts = [...new Set(["127.0.0.1", settings.advertiseHost])];
  // Nothing listens on the gateway's port yet, so it must be excluded explicitly.
  const reserved = [settings.port, settings.httpPort];
  const portRegistry = await openPortRegistry(path.join(data.runPath, "ports.json"), { basePort, hosts, reserved });
  const ports = await portRegistry.take([...masterPortNames(Number(settings.masters)), "supervisor"]);
  const supervisorAddress = `127.0.0.1:${ports["supervisor"] ?? 0}`;
  const { authority, ...authorityFiles } = await keepAuthority(data);
  const shape = await shapeOf(settings, data, {
    pagePath,
    ports,
    supervisorAddress,
    authority: authorityFiles,
    gatewayFlags: gatewayFlags(settings, options.callerDirectory),
  });
  const make = createProcessMaker({
    root: options.root,
    data,
    isRestarted: !settings.noRestart,
    settings: options.environment,
    ending: options.signal,
    report: options.report,
  });
  options.report("Starting the cluster ...");
  const masters = planMasters(shape).map(make);
  onStop(async () => {
    await Promise.all(masters.map((master) => master.stop(stopGraceMs)));
  });
  for (const master of masters) master.start();

  const joinFiles = createJoinFiles(data.path, shape.joinSecretFile);
  const nodes = await openLocalNodes(settings, data, { shape, make, portRegistry, joinFiles });
  onStop(() => nodes.stopAll());
  await nodes.startAll();
  const secret = await writeSecretFile(shape.supervisorSecretFile);
  const listener = await listenForGateway(supervisorAddress, {
    nodes,
    secret,
    nodeIdOf: joinFiles.nodeIdOf,
    authority,
    clusterId: shape.clusterId,
  });
  onStop(() => listener.close());

  const gateway = make(planGateway(shape));
  onStop(() => gateway.stop(stopGraceMs));
  gateway.start();
  return () => {
    const refusals = masters.map(({ refusal }) => refusal).filter((refusal) => refusal !== "");
    // Those that are left can lead without it while they are most.
    const [refusal = ""] = 2 * refusals.length > masters.length ? refusals : [];
    return gateway.refusal || refusal;
  };
}

async function openLocalNodes(
  settings: ClusterSettings,
  data: DataDirectory,
  parts: NodeProcessParts,
): Promise<LocalNodes> {
  return new LocalNodes({
    plannedNames: plannedNodeNames(settings.chunkservers),
    takenNames: (await readdir(data.path)).filter((name) => name.startsWith("node-")).map(nodeNameOf),
    file: await openLocalNodesFile(path.join(data.path, "local-nodes.json")),
    keepJoinSecret: (name, joinSecret) => parts.joinFiles.keep(name, joinSecret),
    makeProcess: (name) => nodeProcess(name, parts),
  });
}

interface NodeProcessParts {
  readonly shape: ClusterShape;
  readonly make: ProcessMaker;
  readonly portRegistry: PortRegistry;
  readonly joinFiles: JoinFiles;
}

async function nodeProcess(
  name: string,
  { shape, make, portRegistry, joinFiles }: NodeProcessParts,
): Promise<NodeProcess> {
  const joinSecretFile = await joinFiles.secretFileOf(name);
  const supervised = make(planNode({ ...shape, joinSecretFile }, name, await portRegistry.take(portNamesOf(name))));
  return {
    get state() {
      return supervised.state;
    },
    get pid() {
      return supervised.pid;
    },
    start: () => supervised.start(),
    stop: () => supervised.stop(stopGraceMs),
  };
}

async function shapeOf(
  settings: ClusterSettings,
  data: DataDirectory,
  parts: Pick<ClusterShape, "pagePath" | "ports" | "supervisorAddress" | "authority" | "gatewayFlags">,
): Promise<ClusterShape> {
  const { clusterId, chunkSizeBytes } = data.identity;
  const { host, port, replication, preset } = settings;
  const joinSecretFile = path.join(data.path, "join.secret");
  await keepSecretFile(joinSecretFile);
  const sealingKeysFile = path.join(data.path, "sealing.keys");
  return {
    innerHost: settings.advertiseHost,
    dataPath: data.path,
    runPath: data.runPath,
    clusterId,
    host,
    port,
    masters: Number(settings.masters),
    replication,
    chunkSizeBytes,
    preset,
    joinSecretFile,
    sealingKeysFile: existsSync(sealingKeysFile) ? sealingKeysFile : "",
    publicUrl: settings.publicUrl,
    trustedProxies: settings.trustedProxies,
    supervisorSecretFile: path.join(data.runPath, "supervisor.secret"),
    ...parts,
  };
}

/**
 * Creates the cluster's authority at the first start. Only masters get its private key; all processes get its
 * certificate.
 */
async function keepAuthority({
  path: dataPath,
  identity,
}: DataDirectory): Promise<ClusterShape["authority"] & { readonly authority: CertificateAuthority }> {
  const keyFile = path.join(dataPath, "authority.pem");
  const text = await keepAuthorityFile(keyFile, identity.clusterId);
  const authority = openAuthority(text);
  const certificateFile = path.join(dataPath, "authority.crt");
  await writeFileDurably(certificateFile, authority.certificate);
  return { keyFile, certificateFile, authority };
}

/** Ends processes of a previous supervisor that was killed. They would still use the ports and the data. */
async function endLeftovers(data: DataDirectory, report: (line: string) => void): Promise<void> {
  const names = (await readdir(data.runPath)).filter((name) => name.endsWith(".pid") && name !== "supervisor.pid");
  for (const name of names) {
    const pid = Number(((await readText(path.join(data.runPath, name))) ?? "").trim());
    if (await isOurProcess(pid, data.path)) {
      report(`${name.slice(0, -4)} was left over from an earlier run (process ${pid}); ending it`);
      process.kill(pid, "SIGKILL");
      while (await isOurProcess(pid, data.path)) await delay(20);
    }
    await rm(path.join(data.runPath, name), { force: true });
  }
}

async function waitUntilReady(
  origin: string,
  options: {
    readonly runPath: string;
    readonly signal: AbortSignal;
    readonly refusal: () => string;
  },
): Promise<void> {
  const { runPath, signal, refusal } = options;
  const untilMs = performance.now() + readyTimeoutMs;
  while (performance.now() < untilMs) {
    if (signal.aborted)
      throw new HoldfastError("cancelled", "Stopped before it was ready. Data that was there is safe.");
    if (refusal() !== "") throw new HoldfastError("precondition", refusal());
    if ((await probeGateway(`${origin}/readyz`)) !== undefined) return;
    await delay(100);
  }
  throw new HoldfastError(
    "unavailable",
    `The cluster was not ready within ${readyTimeoutMs / 1_000} s and was stopped. Data that was there is safe. The logs in ${runPath} say why; if folders were lost, see docs/operations/losses.md.`,
  );
}

async function readText(file: string): Promise<string | undefined> {
  return readFile(file, "utf8").catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ENOENT") return undefined;
    throw error;
  });
}

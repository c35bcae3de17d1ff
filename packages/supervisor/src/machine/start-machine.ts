import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { dataFolderNames, HoldfastError, joinAddress, runFolderNames, secondMs, splitAddress } from "@holdfast/base";
import { makeFilesPrivate, spareCopies, type EnvironmentSettings } from "@holdfast/runtime/node";
import { openAuthority, type CertificateAuthority } from "@holdfast/trust";
import { saveAuthorityFile } from "@holdfast/trust/node";
import { Archiver } from "../backups/archiver.ts";
import { Backups } from "../backups/backups.ts";
import type { DataDirectory } from "../data-directory.ts";
import type { ManagedDiskKey } from "../encryption/managed-disk-key.ts";
import { restartReasonOf } from "../launcher.ts";
import { openLeaderLink } from "../leader-link.ts";
import { ensurePageBuilt } from "../page-build.ts";
import { portNamesOf } from "../plan.ts";
import { openPortRegistry } from "../port-registry.ts";
import { Crashes, wholeCrash } from "../processes/crashes.ts";
import { createProcessMaker } from "../processes/process-maker.ts";
import type { Supervised } from "../processes/supervised-process.ts";
import { protectFiles, requireSoundKeys } from "../protected-files.ts";
import { saveSecretFile, newSecret } from "../secret-file.ts";
import { gatewayFlags, type ClusterSettings } from "../settings.ts";
import { WatchedFiles } from "../watched-files.ts";
import { announceStop } from "./announce-stop.ts";
import { describeMachine, listRunningNodes, type MachineParts } from "./condition.ts";
import { answerDiagnostics } from "./diagnostics.ts";
import { gatewayUrls } from "./gateway-urls.ts";
import { tokenOf } from "./join.ts";
import { readKnownAddresses, readMachineState, readmitAdvice, withPreset, type MachineState } from "./machine-file.ts";
import { openNodes, serveLocalNodes, stopRemovedNodes } from "./nodes.ts";
import { PendingMoves } from "./pending-moves.ts";
import { refuseCopy } from "./refuse-copy.ts";
import { Reporter, type ReporterOptions } from "./reporter.ts";
import { hasLittleMemory } from "./resolve-settings.ts";
import { Roles, type FixedShape } from "./roles.ts";

export interface ClusterOptions {
  /** Path of the repository. */
  readonly root: string;
  /** Base of a relative `data` path. */
  readonly callerDirectory: string;
  /** The environment variables. `passedVariables` selects those that are passed on to the gateway. */
  readonly environment: EnvironmentSettings;
  /** Called with messages for the user. */
  readonly report: (line: string) => void;
  /** Aborts when the cluster has to stop, even during startup. */
  readonly signal: AbortSignal;
  /** Called with a sentence that says what the start is waiting for. The health port shows it to anyone. */
  readonly onWaiting: (reason: string) => void;
  /** Called when the roles have been started, which is before they serve requests. */
  readonly onStarted: (machine: RunningMachine) => void;
}

export interface RunningMachine {
  readonly roles: Roles;
  readonly reporter: Reporter;
  /** Returns the machine's current masters, nodes and gateway. */
  readonly processes: () => readonly Supervised[];
  /** Returns the origin at which a role serves its own `/readyz` and `/metrics`. */
  readonly healthOriginOf: (name: string) => string;
}

/** What the roles need to know about the seeds. */
interface Seeds {
  /** The port on which this machine answers other machines. */
  readonly port: number;
  /** Has the masters that the other seeds know. */
  readonly machine: { readonly masterAddresses: readonly string[] };
}

const littleMemoryUploadsHeldBytes = 64 * 1024 * 1024;

/**
 * Starts the roles that this machine last ran, and then follows the leader's assignments. The shutdown steps are
 * registered with `cleanup`, so that the gateway stops first.
 */
export async function startMachine(
  settings: ClusterSettings,
  data: DataDirectory & { readonly seeds: Seeds | undefined; readonly diskKey: ManagedDiskKey | undefined },
  options: ClusterOptions,
  cleanup: AsyncDisposableStack,
): Promise<RunningMachine> {
  const { root, report, callerDirectory } = options;
  const dataPath = data.path;
  const pagePath = await ensurePageBuilt(root, process.execPath, report);
  // Restrict the umask only now, because other users of the machine may need to read the built web app.
  makeFilesPrivate();
  const state = await stateOf(settings, dataPath, callerDirectory);
  const isFounding = state.isFirst || (await readMachineState(dataPath)) === undefined;
  if (isFounding && data.identity.masters === 0)
    throw new HoldfastError(
      "precondition",
      `machine.json is missing from ${dataPath}. Keep the folder. ${readmitAdvice}`,
    );
  await requireSoundKeys(dataPath, await keysOfEarlierStarts(dataPath));
  const known = await readKnownAddresses(dataPath, settings.moved);
  const moves = new PendingMoves((await readKnownAddresses(dataPath, [])).masters, known.masters);
  const own = known.masters.filter(({ id }) => state.masterIds.includes(id));
  const portRegistry = await openPortRegistry(path.join(data.runPath, runFolderNames.ports), {
    basePort: settings.basePort === 0 ? undefined : settings.basePort,
    hosts: [...new Set(["127.0.0.1", settings.advertiseHost])],
    // Nothing listens on the gateway's ports yet, so they must be excluded explicitly.
    reserved: [settings.port, settings.s3Port, settings.httpPort, settings.healthPort, data.seeds?.port ?? 0],
    published: Object.fromEntries(own.map(({ id, address }) => [`master-${id}`, splitAddress(address).port])),
  });
  const hasAuthority = isFounding || existsSync(path.join(dataPath, dataFolderNames.authorityKey));
  const authority = hasAuthority ? await loadOrCreateAuthority(data) : undefined;
  if (isFounding) await saveSecretFile(path.join(dataPath, dataFolderNames.joinSecret));
  // The masters take their ports first, so that master-1 gets the base port.
  await portRegistry.take(state.masterIds.flatMap((id) => portNamesOf(`master-${id}`)));
  await refuseCopy(state, { authority, formerMasters: known.masters, portRegistry });
  const supervisorAddress = state.isFirst ? `127.0.0.1:${(await portRegistry.take(["supervisor"]))["supervisor"]}` : "";
  const wantedDisks = state.defaults.moreData ?? [];
  const moreData = (await data.diskKey?.openDisks(wantedDisks)) ?? wantedDisks;
  const fixed = { ...shapeOf(settings, data, state, callerDirectory), pagePath, supervisorAddress, moreData };
  const crashes = crashesAtStart(data, options);
  const make = createProcessMaker({
    root,
    data,
    report,
    onCrash: (crash) => crashes.note(crash, performance.now()),
    isRestarted: !settings.noRestart,
    isEmbedded: !settings.processes,
    settings: options.environment,
    ending: options.signal,
  });
  const roles = new Roles({ fixed, make, portRegistry, report }, state);
  const tokenSecret = tokenOf(settings)?.secret ?? "";
  const nodeOptions = { roles, fixed, make, portRegistry };
  const { nodes, nodeProcesses } = await openNodes(settings.chunkservers, tokenSecret, nodeOptions);
  await protectFiles(dataPath);
  cleanup.defer(() => roles.stopMasters());
  cleanup.defer(() => (options.signal.aborted ? announceStop(roles) : undefined));
  cleanup.defer(() => nodes.stopAll());
  if (state.isFirst && authority !== undefined) cleanup.defer(await serveLocalNodes(nodes, authority, fixed));
  cleanup.defer(() => roles.stopGateway());
  report(state.isFirst ? "Starting the cluster ..." : `Starting ${state.name} at ${state.host} ...`);
  await roles.apply(state, known);
  await nodes.startAll();
  const processes = () => [
    ...roles.masters.values(),
    ...nodeProcesses.values(),
    ...(roles.gateway ? [roles.gateway] : []),
  ];
  const parts = { dataPath, roles, nodes, processes, crashes, report, seeds: data.seeds, diskKey: data.diskKey };
  const healthOriginOf = (name: string): string => healthOrigin(settings, portRegistry.portOf(portNamesOf(name)[1]));
  return { roles, processes, healthOriginOf, reporter: await followLeader(settings, parts, moves, cleanup) };
}

/** Masters and nodes have a health port on loopback. The gateway has none, and uses its normal port. */
function healthOrigin(settings: ClusterSettings, healthPort: number | undefined): string {
  return healthPort === undefined ? gatewayUrls(settings).own : `http://127.0.0.1:${healthPort}`;
}

function crashesAtStart({ hasCrashed }: DataDirectory, { environment }: ClusterOptions): Crashes {
  const crashes = new Crashes(Date.now());
  if (hasCrashed) crashes.note(wholeCrash(restartReasonOf(environment)), performance.now());
  return crashes;
}

async function followLeader(
  settings: ClusterSettings,
  deps: Omit<MachineParts, "backups" | "archiver" | "files"> &
    Pick<ReporterOptions, "crashes" | "report"> & { readonly seeds: Seeds | undefined },
  moves: PendingMoves,
  cleanup: AsyncDisposableStack,
): Promise<Reporter> {
  const { dataPath, roles, report } = deps;
  const tokenSecret = tokenOf(settings)?.secret ?? "";
  const certificate = await readFile(roles.shape.authority.certificateFile, "utf8");
  // The addresses in a new join token let a machine reconnect if every master it knew about was replaced while the
  // machine was offline.
  const tokenAddresses = tokenOf(settings)?.masterAddresses ?? [];
  const addresses = () => [
    ...new Set([...roles.masterAddresses, ...tokenAddresses, ...(deps.seeds?.machine.masterAddresses ?? [])]),
  ];
  const link = openLeaderLink(certificate, roles.state.secret, addresses, () => roles.localMasterAddress);
  const gatewayAddress = () => (roles.gateway ? joinAddress(settings.host, settings.port) : "");
  cleanup.use(await deps.diskKey?.announce({ secret: roles.state.secret, addresses, gatewayAddress }));
  const intervalMs = settings.backupIntervalSeconds * secondMs;
  const backups = new Backups({
    dataPath,
    intervalMs,
    isKeyNew: settings.newBackupKey,
    fetch: (signal) => link.fetchBackup(signal),
    report,
  });
  const archiver = new Archiver(dataPath, link, report);
  const folderNames = (): string[] => ["", "backups", ...deps.nodes.list().map(({ name }) => name)];
  const files = cleanup.use(new WatchedFiles(() => folderNames().map((name) => path.join(dataPath, name))));
  const describe = describeMachine(settings, { ...deps, files, backups, archiver });
  const wantsGateway = settings.gateway === "yes";
  const onDiagnosticsRequest = answerDiagnostics(settings, { dataPath, link, report });
  const runningNodes = settings.healthPort === 0 ? undefined : () => listRunningNodes(deps);
  const onNodesRemoved = (nodeUuids: readonly string[]) => stopRemovedNodes(nodeUuids, deps);
  const parts = { ...deps, files, link, moves, archiver, backups, onDiagnosticsRequest, onNodesRemoved };
  const reporter = new Reporter({ ...parts, tokenSecret, describe, wantsGateway, runningNodes });
  cleanup.defer(() => link.close());
  cleanup.defer(() => backups.settled());
  cleanup.defer(() => archiver.stop());
  cleanup.defer(() => reporter.stop());
  return reporter;
}

/**
 * Returns the key files that an earlier start must have stored. `machine.json` is written after the key files, so its
 * presence proves that they once existed. The leader does not send these keys again if they are lost.
 */
async function keysOfEarlierStarts(dataPath: string): Promise<readonly string[]> {
  const state = await readMachineState(dataPath);
  if (state === undefined) return [];
  if (state.isFirst) return [dataFolderNames.authorityKey, dataFolderNames.joinSecret];
  return existsSync(path.join(dataPath, dataFolderNames.authorityKey)) ? [] : [dataFolderNames.authorityCertificate];
}

/**
 * Returns the machine's stored state, updated from the settings. A machine without a stored state is the first machine
 * of its cluster: either the cluster is new, or it was created by an old version that did not support joining.
 */
async function stateOf(settings: ClusterSettings, dataPath: string, callerDirectory: string): Promise<MachineState> {
  const { name, masters, chunkservers, basePort, preset, advertiseHost: host } = settings;
  const state = (await readMachineState(dataPath)) ?? {
    secret: newSecret(),
    // The machine that creates a cluster with seeds is like all others from then on.
    isFirst: settings.seeds.length === 0,
    name,
    host,
    masterIds: Array.from({ length: Number(masters) }, (_, position) => position + 1),
    hasGateway: true,
    isGatewayOpen: false,
    defaults: {},
  };
  const moreData = settings.moreData.map((folder) => path.resolve(callerDirectory, folder));
  const defaults = { ...state.defaults, masters, chunkservers, basePort, moreData };
  return { ...state, host, ...withPreset(defaults, preset) };
}

function shapeOf(
  settings: ClusterSettings,
  data: DataDirectory,
  state: MachineState,
  callerDirectory: string,
): Omit<FixedShape, "pagePath" | "supervisorAddress" | "moreData"> {
  const { host, port, publicUrl, trustedProxies, preset, zone } = settings;
  const { clusterId, chunkSizeBytes } = data.identity;
  return {
    dataPath: data.path,
    runPath: data.runPath,
    clusterId,
    chunkSizeBytes,
    host,
    port,
    publicUrl,
    trustedProxies,
    preset,
    zone,
    innerHost: state.host,
    joinedName: state.isFirst ? "" : state.name,
    noLeaderLease: settings.noLeaderLease,
    gatewayDrainMs: (settings.stopDelaySeconds + settings.stopGraceSeconds) * secondMs,
    // A node holds only one replica of a chunk. The leader raises the factor as more nodes join.
    replication: Math.min(settings.replication, settings.chunkservers === 1 ? settings.seeds.length || 1 : Infinity),
    gatewayFlags: [
      ...["--stop-delay-seconds", String(settings.stopDelaySeconds)],
      ...["--stop-grace-seconds", String(settings.stopGraceSeconds)],
      ...["--link-url", gatewayUrls(settings).shown],
      ...gatewayFlags(settings, callerDirectory),
      ...(hasLittleMemory() ? ["--uploads-held-bytes", String(littleMemoryUploadsHeldBytes)] : []),
    ],
    authority: {
      keyFile: path.join(data.path, dataFolderNames.authorityKey),
      certificateFile: path.join(data.path, dataFolderNames.authorityCertificate),
    },
    supervisorSecretFile: path.join(data.runPath, "supervisor.secret"),
  };
}

/**
 * Loads the cluster's certificate authority, or creates it at the first start. Every process gets the authority's
 * certificate, but only masters get its private key.
 */
async function loadOrCreateAuthority(data: DataDirectory): Promise<CertificateAuthority> {
  const pem = await saveAuthorityFile(path.join(data.path, dataFolderNames.authorityKey), data.identity.clusterId);
  const authority = openAuthority(pem);
  await spareCopies.write(path.join(data.path, dataFolderNames.authorityCertificate), authority.certificate);
  return authority;
}

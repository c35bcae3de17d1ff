import { readFile } from "node:fs/promises";
import { networkInterfaces } from "node:os";
import { resolve } from "node:path";
import {
  dayMs,
  decodeJoinToken,
  HoldfastError,
  ignoreSystemError,
  isHoldfastError,
  parseObject,
  presetChoices,
  secondMs,
  trashRetentionMsByPreset,
  type JoinToken,
} from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import {
  createJsonLogger,
  createMetrics,
  openTracing,
  startHealthServer,
  StartProgress,
} from "@holdfast/observability/node";
import { createGrpcNetwork } from "@holdfast/rpc/node";
import { maintainBallast } from "@holdfast/runtime";
import {
  createNodeClock,
  createNodeDisk,
  createNodeRandom,
  createNodeTimers,
  defineProgram,
  defineSettings,
  explainUnmounted,
  processRest,
  readOpenFilesMax,
  rememberMountPoint,
  runMain,
} from "@holdfast/runtime/node";
import type { SettingsOf } from "@holdfast/runtime/node";
import { chunkserverDefaults, keptFilesMaxFor, scrubPolicyFor, type ChunkserverConfig } from "./config.ts";
import { findNodeDisks } from "./disks/node-disks.ts";
import { hostIdentityFrom } from "./host-identity.ts";
import { openEnrolment } from "./node/enrolment.ts";
import type { ChunkserverPorts } from "./ports.ts";
import { buildChunkserver } from "./server.ts";

const settings = defineSettings({
  name: {
    type: "text",
    default: "",
    help: "The node's display name. By default, the node keeps its previous name or generates one from its identity.",
  },
  listen: {
    type: "text",
    default: "",
    help: "The host:port to listen on. Port 0 selects a free port. By default, the node listens on loopback if all masters do, and on all interfaces otherwise.",
  },
  advertise: {
    type: "text",
    default: "",
    help: "The host:port at which other machines reach this node. The default is the listen address.",
  },
  masters: {
    type: "list",
    default: [],
    help: "The host:port of each master, separated by commas. By default, they are read from the join token or the data directory.",
  },
  data: { type: "text", help: "The node's data directory. No other node may use it." },
  moreData: {
    type: "list",
    default: [],
    help: "Additional data directories, one for each additional disk, separated by commas.",
  },
  join: {
    type: "text",
    default: "",
    isSecret: true,
    help: "A join token for the cluster. It is required only when the node starts for the first time.",
  },
  joinSecretFile: {
    type: "text",
    default: "",
    help: "The file that contains the cluster's join secret, for nodes on the same machine as the masters.",
  },
  machineFile: {
    type: "text",
    default: "",
    help: "The machine.json of the machine that runs the node. Its secret lets the node replace a lost certificate.",
  },
  authority: {
    type: "text",
    default: "",
    help: "The file that contains the cluster's CA certificate, for nodes on the same machine as the masters. It enables TLS.",
  },
  trustedNetwork: {
    type: "boolean",
    default: false,
    help: "Allow unencrypted connections. Use this only if you trust everyone on this network and this machine.",
  },
  exitOnRefusal: {
    type: "boolean",
    default: false,
    help: "Exit with an error if the cluster refuses this node, instead of retrying.",
  },
  healthPort: {
    type: "integer",
    unit: "port",
    default: 0,
    min: 0,
    max: 65_535,
    help: "The port for /healthz, /readyz and /metrics. Port 0 selects a free port.",
  },
  clusterId: {
    type: "text",
    default: "",
    help: "The id of the only cluster that the node may join. By default, it joins the first cluster that accepts it.",
  },
  zone: { type: "text", default: "", help: "The node's failure domain, such as a building." },
  rack: { type: "text", default: "", help: "The node's failure domain within its zone." },
  preset: {
    type: "choice",
    choices: presetChoices,
    default: "auto",
    help: "Sets how long deleted replicas are kept: 10 minutes for demo and test, and one day for production. With auto, the leader decides.",
  },
  capacityBytes: {
    type: "integer",
    unit: "bytes",
    default: 0,
    min: 0,
    max: Number.MAX_SAFE_INTEGER,
    help: "The maximum disk space for chunk files. With 0, only the file system limits it.",
  },
  scrubPeriodSeconds: {
    type: "integer",
    unit: "seconds",
    default: chunkserverDefaults.scrub.periodMs / secondMs,
    min: 10,
    max: (365 * dayMs) / secondMs,
    help: "The period in which every replica is read and verified once.",
  },
  logLevel: {
    type: "choice",
    choices: ["debug", "info", "warn", "error"],
    default: "info",
    help: "The lowest level of messages to log.",
  },
});

type Joining = Pick<ChunkserverConfig, "masterAddresses" | "expectedClusterId" | "joinCredential"> & {
  readonly token: JoinToken | undefined;
};

/**
 * Determines which cluster to join, and with which credential. Throws `invalidArgument` if the token is malformed,
 * `wrongCluster` if it contradicts `--cluster-id`, or `precondition` if the secret file cannot be read.
 */
async function readJoining(values: SettingsOf<typeof settings.table>): Promise<Joining> {
  if (values.join === "") {
    const joinCredential = values.joinSecretFile === "" ? "" : await readSecret(values.joinSecretFile);
    return { masterAddresses: values.masters, expectedClusterId: values.clusterId, joinCredential, token: undefined };
  }
  const token = decodeJoinToken(values.join);
  if (!token.ok) throw new HoldfastError("invalidArgument", `${token.error} Nothing was changed.`);
  const { clusterId, masterAddresses, secret } = token.value;
  if (values.clusterId !== "" && !values.clusterId.startsWith(clusterId)) {
    const message = `The join token is for cluster ${clusterId}, not ${values.clusterId}. Nothing was changed.`;
    throw new HoldfastError("wrongCluster", message);
  }
  return {
    masterAddresses: values.masters.length > 0 ? values.masters : masterAddresses,
    expectedClusterId: values.clusterId || clusterId,
    joinCredential: secret,
    token: token.value,
  };
}

async function readSecret(path: string): Promise<string> {
  try {
    return (await readFile(path, "utf8")).trim();
  } catch (cause) {
    throw new HoldfastError("precondition", `The join secret ${path} cannot be read. Nothing was changed.`, { cause });
  }
}

/** Returns the secret in a `machine.json`. It is empty if the file is unreadable, because a node rarely needs it. */
async function readMachineSecret(file: string): Promise<string> {
  const secret = parseObject((await readFile(file, "utf8").catch(ignoreSystemError)) ?? "")?.["secret"];
  return typeof secret === "string" ? secret : "";
}

/** The refusals that only an administrator can resolve, so retrying is pointless. */
const finalKinds = [
  "denied",
  "wrongCluster",
  "precondition",
  "invalidArgument",
  "unauthenticated",
  "nameTaken",
] as const;

/** Exits immediately. No data is lost, because every acknowledged chunk is already on disk. */
function exitRefused(error: HoldfastError): void {
  process.stderr.write(`holdfast-chunkserver was refused by the cluster: ${error.message}\n`);
  process.exit(1);
}

const ballastBytes = 1024 * 1024;

const clock = createNodeClock();

/** Returns the host of `host:port`, or loopback for an empty string. */
function hostOf(listen: string): string {
  return listen === "" ? "127.0.0.1" : listen.slice(0, listen.lastIndexOf(":"));
}

function configOf(
  values: SettingsOf<typeof settings.table>,
  joining: Omit<Joining, "token">,
  openFilesMax: number,
): ChunkserverConfig {
  return {
    ...chunkserverDefaults,
    name: values.name,
    zone: values.zone,
    rack: values.rack,
    listenAddress: values.listen,
    advertisedAddress: values.advertise,
    ...joining,
    dataDirectory: resolve(values.data),
    moreDataDirectories: values.moreData.map((path) => resolve(path)),
    store: {
      ...chunkserverDefaults.store,
      keptFilesMax: keptFilesMaxFor(openFilesMax, 1 + values.moreData.length),
      capacityBytesMax: values.capacityBytes === 0 ? undefined : values.capacityBytes,
      trashRetentionMs: trashRetentionMsByPreset[values.preset === "auto" ? "production" : values.preset],
    },
    followsLeaderPreset: values.preset === "auto",
    scrub: scrubPolicyFor(values.scrubPeriodSeconds * secondMs),
  };
}

/** Prepares the ballast file of one disk, which is deleted if the node needs its space in order to start. */
function ballastIn(folder: string, ports: Pick<ChunkserverPorts, "clock" | "timers" | "random" | "disk" | "logger">) {
  return maintainBallast({
    ...ports,
    folder,
    sizeBytes: ballastBytes,
    onChanged: (state) => ports.logger[state === "given" ? "warn" : "info"]("process.ballast", { state, folder }),
  });
}

/** Starts the node with the machine's real ports. Errors: see `buildChunkserver`. */
async function startNode(
  values: SettingsOf<typeof settings.table>,
  logger: Logger,
  onDisksChanged: () => void,
): Promise<{ readonly stop: () => Promise<void> }> {
  await using cleanup = new AsyncDisposableStack();
  const metrics = createMetrics();
  const ports = {
    clock,
    metrics,
    logger,
    timers: createNodeTimers(),
    rest: processRest,
    random: createNodeRandom(),
    disk: createNodeDisk(),
    explainUnmounted,
  };
  const tracer = await openTracing({ ...ports, role: "chunkserver", name: values.name });
  cleanup.defer(() => tracer?.stop());
  const configured = [values.data, ...values.moreData].map((path) => resolve(path));
  const { usablePaths: directories } = await findNodeDisks(ports, configured);
  const ballasts = await Promise.all(directories.map((folder) => ballastIn(folder, ports)));
  for (const ballast of ballasts) cleanup.defer(ballast.stop);
  const { token, ...joining } = await readJoining(values);
  const enrolment = await openEnrolment(
    {
      directories,
      token,
      credential: joining.joinCredential,
      machineSecret: await readMachineSecret(values.machineFile),
      authorityFile: values.authority,
      isTrustedNetwork: values.trustedNetwork,
    },
    ports,
  );
  cleanup.defer(() => enrolment?.stop());
  const network = createGrpcNetwork({
    ...ports,
    tracer,
    isTrustedNetwork: values.trustedNetwork,
    ...(enrolment === undefined ? {} : { security: enrolment.trust }),
  });
  cleanup.defer(() => network.close());
  const host = hostOf(values.listen);
  const onRefused = (error: HoldfastError): void => {
    if (values.exitOnRefusal && isHoldfastError(error, ...finalKinds)) exitRefused(error);
  };
  const progress = new StartProgress("replicas loaded");
  // The health endpoint uses plain HTTP. In a cluster with certificates it therefore listens on loopback only.
  const address = `${enrolment === undefined ? host : "127.0.0.1"}:${values.healthPort}`;
  const health = await startHealthServer({ address, metrics, logger, readiness: progress.readiness });
  cleanup.defer(() => health.stop());
  const chunkserver = await buildChunkserver(configOf(values, joining, await readOpenFilesMax()), {
    ...ports,
    network,
    hostIdentity: () => hostIdentityFrom(networkInterfaces(), host),
    onRefused,
    onDisksChanged,
    onLoaded: progress.add,
    ...(enrolment === undefined ? {} : { enrol: enrolment.enrol, onNodesRefused: enrolment.onNodesRefused }),
  });
  cleanup.defer(() => chunkserver.stop());
  for (const ballast of ballasts) ballast.start();
  for (const directory of directories) await rememberMountPoint(directory);
  progress.noteStarted(() => chunkserver.readiness());
  const running = cleanup.move();
  return { stop: () => running.disposeAsync() };
}

/** The chunkserver program. Unless `--processes` is given, it runs inside the supervisor's process. */
export const program = defineProgram({
  name: "holdfast-chunkserver",
  settings,
  ownFolders: (values) => [values.data, ...values.moreData],
  createLogger: (values, write) =>
    createJsonLogger({ clock, write, levelMin: values.logLevel, fields: { role: "chunkserver", node: values.name } }),
  start: async (values, logger) => {
    const failed = Promise.withResolvers<never>();
    let isStopping = false;
    // A restart lets the node use a disk that has just been mounted in exactly the same way as at any other start.
    const restart = (): void => {
      logger.warn("chunkserver.disks_changed", {});
      node = node.then(async (previous) => {
        try {
          await previous.stop();
          if (!isStopping) return await startNode(values, logger, restart);
        } catch (error) {
          failed.reject(error);
        }
        return previous;
      });
    };
    let node = startNode(values, logger, restart);
    await node;
    const stop = async (): Promise<void> => {
      isStopping = true;
      await (await node).stop();
    };
    return { failed: failed.promise, stop };
  },
});

if (import.meta.main) await runMain(program);

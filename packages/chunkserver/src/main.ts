import { readFile } from "node:fs/promises";
import { networkInterfaces } from "node:os";
import { resolve } from "node:path";
import {
  dayMs,
  decodeJoinToken,
  HoldfastError,
  isHoldfastError,
  presetChoices,
  secondMs,
  trashRetentionMsByPreset,
  type JoinToken,
} from "@holdfast/base";
import { createJsonLogger, createMetrics, startHealthServer } from "@holdfast/observability/node";
import { createGrpcNetwork } from "@holdfast/rpc/node";
import {
  createNodeClock,
  createNodeDisk,
  createNodeRandom,
  createNodeTimers,
  defineSettings,
  defineProgram,
  readOpenFilesMax,
  runMain,
} from "@holdfast/runtime/node";
import { maintainBallast } from "@holdfast/runtime";
import type { SettingsOf } from "@holdfast/runtime/node";
import { chunkserverDefaults, keptFilesMaxFor, scrubPolicyFor, type ChunkserverConfig } from "./config.ts";
import { hostIdentityFrom } from "./host-identity.ts";
import { openEnrolment } from "./node/enrolment.ts";
import { buildChunkserver } from "./server.ts";

const settings = defineSettings({
  name: {
    type: "text",
    default: "",
    help: "Name shown to people; empty = the one it had before, else one made from its identity.",
  },
  listen: {
    type: "text",
    default: "",
    help: "host:port to serve on; port 0 takes a free one; empty = loopback when all masters are on it, else everywhere.",
  },
  advertise: {
    type: "text",
    default: "",
    help: "host:port others reach this node at; empty = the one it listens on.",
  },
  masters: {
    type: "list",
    default: [],
    help: "host:port of every master, with commas; empty = as the join token says or the directory remembers.",
  },
  data: { type: "text", help: "Data directory of this node alone." },
  moreData: {
    type: "list",
    default: [],
    help: "Further directories of this node, one for each further disk, with commas.",
  },
  join: {
    type: "text",
    default: "",
    isSecret: true,
    help: "Join token of the cluster; needed at the first start only.",
  },
  joinSecretFile: {
    type: "text",
    default: "",
    help: "File with the cluster's join secret, for nodes beside their masters.",
  },
  authority: {
    type: "text",
    default: "",
    help: "File with the certificate of the cluster's authority, for nodes beside their masters: everything inside speaks TLS.",
  },
  trustedNetwork: {
    type: "boolean",
    default: false,
    help: "Speak in the clear, because nobody else is on this network and this machine.",
  },
  exitOnRefusal: {
    type: "boolean",
    default: false,
    help: "End with the reason when the cluster refuses this node, instead of asking again.",
  },
  healthPort: {
    type: "integer",
    unit: "port",
    default: 0,
    min: 0,
    max: 65_535,
    help: "Port of /healthz, /readyz and /metrics; 0 takes a free one.",
  },
  clusterId: {
    type: "text",
    default: "",
    help: "Refuse any other cluster; empty = whichever welcomes it first.",
  },
  zone: { type: "text", default: "", help: "Failure domain." },
  rack: { type: "text", default: "", help: "Failure domain inside the zone." },
  preset: {
    type: "choice",
    choices: presetChoices,
    default: "auto",
    help: "demo and test keep trimmed replicas 10 minutes, production a day; auto = as the leader says.",
  },
  capacityBytes: {
    type: "integer",
    unit: "bytes",
    default: 0,
    min: 0,
    max: Number.MAX_SAFE_INTEGER,
    help: "Bytes chunk files may use; 0 = what the file system has.",
  },
  scrubPeriodSeconds: {
    type: "integer",
    unit: "seconds",
    default: chunkserverDefaults.scrub.periodMs / secondMs,
    min: 10,
    max: (365 * dayMs) / secondMs,
    help: "Every replica is read and checked once in this time.",
  },
  logLevel: {
    type: "choice",
    choices: ["debug", "info", "warn", "error"],
    default: "info",
    help: "Lines below are dropped.",
  },
});

type Joining = Pick<ChunkserverConfig, "masterAddresses" | "expectedClusterId" | "joinCredential"> & {
  readonly token: JoinToken | undefined;
};

/**
 * Works out which cluster to join, and with which credential. Errors: invalidArgument (malformed token), wrongCluster
 * (the token contradicts `--cluster-id`), precondition (the secret file cannot be read).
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

/** Refusals that only a person can resolve; retrying does not help. */
const finalKinds = [
  "denied",
  "wrongCluster",
  "precondition",
  "invalidArgument",
  "unauthenticated",
  "nameTaken",
] as const;

/** Exiting at once loses nothing: every acknowledged chunk is already on disk. */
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

/** The chunkserver. Without `--processes` the supervisor runs it in its own process. */
export const program = defineProgram({
  name: "holdfast-chunkserver",
  settings,
  ownFolders: (values) => [values.data, ...values.moreData],
  createLogger: (values, write) =>
    createJsonLogger({ clock, write, levelMin: values.logLevel, fields: { role: "chunkserver", node: values.name } }),
  start: async (values, logger) => {
    await using cleanup = new AsyncDisposableStack();
    const metrics = createMetrics();
    const ports = {
      clock,
      metrics,
      logger,
      timers: createNodeTimers(),
      random: createNodeRandom(),
      disk: createNodeDisk(),
    };
    const directories = [values.data, ...values.moreData].map((path) => resolve(path));
    // Each disk has a ballast file, which is deleted if the node needs its space in order to start.
    const ballasts = await Promise.all(
      directories.map((folder) =>
        maintainBallast({
          ...ports,
          folder,
          sizeBytes: ballastBytes,
          onChanged: (state) => logger[state === "given" ? "warn" : "info"]("process.ballast", { state, folder }),
        }),
      ),
    );
    for (const ballast of ballasts) cleanup.defer(ballast.stop);
    const { token, ...joining } = await readJoining(values);
    const enrolment = await openEnrolment(
      {
        directories,
        token,
        credential: joining.joinCredential,
        authorityFile: values.authority,
        isTrustedNetwork: values.trustedNetwork,
      },
      ports,
    );
    cleanup.defer(() => enrolment?.stop());
    const network = createGrpcNetwork({
      ...ports,
      isTrustedNetwork: values.trustedNetwork,
      ...(enrolment === undefined ? {} : { security: enrolment.trust }),
    });
    cleanup.defer(() => network.close());
    const host = hostOf(values.listen);
    const onRefused = (error: HoldfastError): void => {
      if (values.exitOnRefusal && isHoldfastError(error, ...finalKinds)) exitRefused(error);
    };
    const chunkserver = await buildChunkserver(configOf(values, joining, await readOpenFilesMax()), {
      ...ports,
      network,
      hostIdentity: () => hostIdentityFrom(networkInterfaces(), host),
      onRefused,
      ...(enrolment === undefined ? {} : { enrol: enrolment.enrol, onNodesRefused: enrolment.onNodesRefused }),
    });
    cleanup.defer(() => chunkserver.stop());
    for (const ballast of ballasts) ballast.start();
    const health = await startHealthServer({
      // The health endpoint uses plain HTTP. In a cluster with certificates it therefore listens on loopback only.
      address: `${enrolment === undefined ? host : "127.0.0.1"}:${values.healthPort}`,
      metrics,
      logger,
      readiness: () => chunkserver.readiness(),
    });
    cleanup.defer(() => health.stop());
    const running = cleanup.move();
    return { stop: () => running.disposeAsync() };
  },
});

if (import.meta.main) await runMain(program);

import { HoldfastError, masterReserveBytesDefault, presetChoices } from "@holdfast/base";
import type { RaftSettings } from "@holdfast/raft";
import type { SettingsOf } from "@holdfast/runtime/node";
import { changePreset, checkPreset, presetSettings } from "./controllers/preset-settings.ts";
import type { PresetConfig } from "./controllers/preset-in-force.ts";
import { presets } from "./controllers/presets.ts";

/** Settings of the master process. Only `main.ts` reads them. */
export const masterSettings = {
  id: {
    type: "integer",
    unit: "number",
    min: 1,
    max: 65_535,
    help: "Which of the masters this is; never used again for another one.",
  },
  name: { type: "text", help: 'Name shown to people, such as "master-1".' },
  listen: { type: "text", help: "host:port for gRPC; the other masters, gateways and chunkservers come here." },
  peers: { type: "list", help: "All masters, this one included: 1=host:port,2=host:port,3=host:port." },
  founded: { type: "boolean", default: false, help: "The cluster exists: with an empty folder, wait to be let in." },
  noLeaderLease: {
    type: "boolean",
    default: false,
    help: "Confirm every read with a majority of the masters instead of relying on their clocks.",
  },
  addressesFile: {
    type: "text",
    default: "",
    help: "The supervisor's addresses.json; it replaces the addresses of --peers whenever it changes.",
  },
  data: { type: "text", help: "Folder for the log and its projections; nothing else may write there." },
  clusterId: { type: "text", help: "32 hex digits, the same for everything in the cluster." },
  replication: {
    type: "integer",
    unit: "replicas",
    min: 1,
    max: 9,
    default: 3,
    help: "Replicas of a chunk. Fixed when the cluster begins.",
  },
  chunkSizeBytes: {
    type: "integer",
    unit: "bytes",
    min: 1 << 20,
    max: 64 << 20,
    default: 4 << 20,
    help: "Bytes of a full chunk. Fixed when the cluster begins.",
  },
  writeCopiesMin: {
    type: "integer",
    unit: "replicas",
    min: 1,
    max: 9,
    default: 2,
    help: "Replicas that must be durable before a write is acknowledged.",
  },
  preset: {
    type: "choice",
    choices: presetChoices,
    default: "production",
    help: "Times and rates of the cluster's housekeeping; auto = demo while it is one machine, then production.",
  },
  ...presetSettings,
  diskReserveBytes: {
    type: "integer",
    unit: "bytes",
    min: 0,
    max: 1 << 30,
    default: masterReserveBytesDefault,
    help: "Changes are refused while less is free on the data folder's disk (or less than 5 % of a small disk).",
  },
  ballastBytes: {
    type: "integer",
    unit: "bytes",
    min: 0,
    max: 1 << 30,
    default: 12 << 20,
    help: "Held back on the data folder's disk (at most 2 % of it) and given away when the disk is full, so that the master goes on.",
  },
  joinSecretFile: {
    type: "text",
    default: "",
    help: "File with the cluster's join secret (at least 32 characters), for nodes beside their masters; the same at every master.",
  },
  joinSecret: {
    type: "text",
    default: "",
    isSecret: true,
    help: "The cluster's join secret itself, for the environment; without either only join tokens let nodes in.",
  },
  authorityFile: {
    type: "text",
    default: "",
    help: "File with the key of the cluster's authority, the same at every master: everything inside speaks TLS.",
  },
  sealingKeysFile: {
    type: "text",
    default: "",
    help: "File of `holdfast admin new-encryption-key`, the same at every master; empty = the encryption key was never changed.",
  },
  trustedNetwork: {
    type: "boolean",
    default: false,
    help: "Speak in the clear, because nobody else is on this network and this machine.",
  },
  healthHost: { type: "text", default: "127.0.0.1", help: "Address of the health port." },
  healthPort: {
    type: "integer",
    unit: "port",
    min: 0,
    max: 65_535,
    default: 0,
    help: "HTTP port of /healthz, /readyz and /metrics; 0 = any free one.",
  },
  logLevel: {
    type: "choice",
    choices: ["debug", "info", "warn", "error"],
    default: "info",
    help: "Log lines below this level are dropped.",
  },
  pidFile: { type: "text", default: "", help: "File to write the process id to." },
} as const;

/** A master and the address at which the others reach it. */
export interface MasterPeer {
  readonly id: number;
  /** host:port */
  readonly address: string;
}

export interface MasterConfig extends PresetConfig {
  readonly id: number;
  readonly name: string;
  /** host:port */
  readonly listen: string;
  /** All masters, including this one. */
  readonly peers: readonly MasterPeer[];
  /** See `RaftConfig.isFounded`. */
  readonly isFounded?: boolean;
  /** See `RaftConfig.hasLease`. */
  readonly hasLease?: boolean;
  /** Absolute path. */
  readonly data: string;
  /** 32 hex digits. */
  readonly clusterId: string;
  readonly replication: number;
  readonly chunkSizeBytes: number;
  /** The number of replicas that a write needs. The default is 2, and it is capped at `replication`. */
  readonly writeCopiesMin?: number;
  /** Clients' changes are refused while less disk space than this is free. The default is 256 MiB. */
  readonly diskReserveBytes?: number;
  /**
   * The secret that lets any node join, with at least 32 characters. If it is empty, nodes need a join token. If it is
   * undefined, every node may join, which only tests and the simulator use.
   */
  readonly joinSecret?: string;
  /** The shortest time between two scrubs of the tables. Default one minute. */
  readonly tableScrubIntervalMsMin?: number;
  /** Overrides of Raft's default settings. */
  readonly raft?: Partial<RaftSettings>;
}

/** Shorter secrets could be guessed. */
const joinSecretLengthMin = 32;

/**
 * Builds the configuration from a process's settings. Errors: `invalidArgument`, with a message that lists all problems.
 */
export function configFromSettings(
  values: SettingsOf<typeof masterSettings>,
  { absolutePath, joinSecret }: { readonly absolutePath: (path: string) => string; readonly joinSecret: string },
): MasterConfig {
  const problems: string[] = [];
  const peers = values.peers.map((text) => parsePeer(text, problems)).filter((peer) => peer !== undefined);
  if (new Set(peers.map((peer) => peer.id)).size !== peers.length) problems.push("--peers names an id twice");
  if (!peers.some((peer) => peer.id === values.id)) problems.push(`--peers does not name this master (${values.id})`);
  if (peers.length % 2 === 0 && !values.founded) problems.push("--peers should be an odd number of masters: 1, 3 or 5");
  if (!/^[0-9a-f]{32}$/.test(values.clusterId)) problems.push("--cluster-id is 32 lower-case hex digits");
  if (!isAddress(values.listen)) problems.push("--listen is host:port");
  if (joinSecret !== "" && joinSecret.length < joinSecretLengthMin)
    problems.push(`the join secret has at least ${joinSecretLengthMin} characters`);
  // Checking `demo` is enough for "auto", because both of its presets agree in the values that are compared.
  problems.push(...checkPreset(changePreset(presets[values.preset === "auto" ? "demo" : values.preset], values)));
  if (problems.length > 0) throw new HoldfastError("invalidArgument", `Settings are wrong: ${problems.join("; ")}.`);
  const { id, name, listen, clusterId, replication, chunkSizeBytes, writeCopiesMin, preset, diskReserveBytes } = values;
  return {
    id,
    name,
    listen,
    peers,
    isFounded: values.founded,
    hasLease: !values.noLeaderLease,
    data: absolutePath(values.data),
    clusterId,
    replication,
    chunkSizeBytes,
    writeCopiesMin,
    preset,
    presetValues: values,
    diskReserveBytes,
    joinSecret,
  };
}

function parsePeer(text: string, problems: string[]): MasterPeer | undefined {
  const [, id, address] = /^(\d{1,5})=(.+)$/.exec(text) ?? [];
  if (address !== undefined && Number(id) >= 1 && isAddress(address)) return { id: Number(id), address };
  problems.push(`--peers: "${text}" is not id=host:port`);
  return undefined;
}

function isAddress(text: string): boolean {
  const port = /^.+:(\d{1,5})$/.exec(text)?.[1];
  return port !== undefined && Number(port) <= 65_535;
}

import path from "node:path";
import type { Program } from "@holdfast/tests-harness";
import { bulkOptions } from "../../../../packages/runtime/src/node/bulk-options.ts";

/** The address and the ports at which a process listens. */
export interface Endpoint {
  readonly host: string;
  readonly port: number;
  readonly healthPort: number;
}

/** The initial account. */
export const chaosUser = { email: "chaos@example.org", password: "correct horse battery" } as const;

/** Settings for all processes. */
export interface ClusterShape {
  readonly masters: number;
  readonly nodes: number;
  readonly gateways: number;
  readonly replication: number;
  readonly chunkSizeBytes: number;
  readonly clusterId: string;
  /** The folder that holds a subfolder for each process, and a `run` subfolder for logs and clock offsets. */
  readonly basePath: string;
  /** Additional options for the masters. */
  readonly masterFlags?: readonly string[];
  /** Names of planted defects; usually empty. */
  readonly planted: readonly string[];
}

/** Names such as "master-1", in starting order. */
export function processNames(shape: Pick<ClusterShape, "masters" | "nodes" | "gateways">): readonly string[] {
  const numbered = (word: string, count: number): readonly string[] =>
    Array.from({ length: count }, (_, index) => `${word}-${index + 1}`);
  return [
    ...numbered("master", shape.masters),
    ...numbered("node", shape.nodes),
    ...numbered("gateway", shape.gateways),
  ];
}

export function roleOf(name: string): "master" | "node" | "gateway" {
  if (name.startsWith("master-")) return "master";
  return name.startsWith("node-") ? "node" : "gateway";
}

export function clockFileOf(shape: ClusterShape, name: string): string {
  return path.join(shape.basePath, "run", `${name}.clock`);
}

/** File with the join secret for chunkservers. */
export function joinSecretFileOf(shape: ClusterShape): string {
  return path.join(shape.basePath, "run", "join.secret");
}

/**
 * Returns the path and content of a gateway's `addresses.json`. Each gateway treats the master with the same number as
 * the master on its own machine, so that followers answer reads.
 */
export function addressesFileOf(shape: ClusterShape, gateway: string, endpointOf: Endpoints) {
  const masters = addressesOfMasters(shape, endpointOf).map((address, index) => ({
    id: index + 1,
    address,
    isOwn: gateway === `gateway-${index + 1}`,
  }));
  const file = path.join(shape.basePath, "run", `${gateway}-addresses`, "addresses.json");
  return { file, text: JSON.stringify({ masters, gateways: [] }) };
}

/** Returns how to start a process. `endpointOf` returns the addresses of the others. */
export function planProcess(shape: ClusterShape, name: string, endpointOf: (name: string) => Endpoint): Program {
  const role = roleOf(name);
  const script = { master: "master", node: "chunkserver", gateway: "gateway" }[role];
  // Without `--import`, a program starts from its bundle, as it does for users.
  const preload =
    shape.planted.length === 0
      ? ["--require", "./tests/chaos/src/cluster/wrong-clock.ts"]
      : ["--import", "./tests/chaos/src/cluster/preload.ts"];
  const parameters = { master: masterParameters, node: nodeParameters, gateway: gatewayParameters }[role];
  const dataPath = path.join(shape.basePath, name);
  // Settings that are meant for `npm start` must not reach a single role.
  const startSettings = Object.keys(process.env).filter((variable) => /^(HOLDFAST|DFS)_(?!PARENT_PID)/.test(variable));
  const runPath = path.join(shape.basePath, "run");
  return {
    command: [
      process.execPath,
      ...bulkOptions.nodeFlags,
      ...preload,
      `packages/${script}/src/main.ts`,
      ...parameters(shape, name, endpointOf),
      // Encryption is off so that faults are easier to analyse.
      ...["--cluster-id", shape.clusterId, "--preset", "demo", "--trusted-network"],
    ],
    environment: {
      ...Object.fromEntries(startSettings.map((variable) => [variable, undefined])),
      TEST_OVERWRITE_BUFFERS: "1",
      CHAOS_CLOCK_FILE: clockFileOf(shape, name),
      ...(shape.planted.length === 0 ? {} : { CHAOS_PLANTED: shape.planted.join(",") }),
      ...bulkOptions.environment,
      ...(role === "gateway"
        ? { DFS_DEFAULT_USER_EMAIL: chaosUser.email, DFS_DEFAULT_USER_PASSWORD: chaosUser.password }
        : {}),
    },
    mounts: role === "gateway" ? [runPath] : [runPath, dataPath],
    // Ctrl+C must reach only the test, which then stops the processes.
    isDetached: true,
  };
}

type Endpoints = (name: string) => Endpoint;

function addressesOfMasters(shape: ClusterShape, endpointOf: Endpoints): readonly string[] {
  const names = processNames({ ...shape, nodes: 0, gateways: 0 });
  return names.map((name) => `${endpointOf(name).host}:${endpointOf(name).port}`);
}

function masterParameters(shape: ClusterShape, name: string, endpointOf: Endpoints): readonly string[] {
  const { host, port, healthPort } = endpointOf(name);
  const peers = addressesOfMasters(shape, endpointOf).map((address, index) => `${index + 1}=${address}`);
  return [
    ...["--id", name.slice("master-".length), "--name", name, "--listen", `${host}:${port}`],
    ...["--peers", peers.join(","), "--data", path.join(shape.basePath, name)],
    ...["--health-host", host, "--health-port", String(healthPort), "--join-secret-file", joinSecretFileOf(shape)],
    ...["--replication", String(shape.replication), "--chunk-size-bytes", String(shape.chunkSizeBytes)],
    ...(shape.masterFlags ?? []),
  ];
}

function nodeParameters(shape: ClusterShape, name: string, endpointOf: Endpoints): readonly string[] {
  const { host, port, healthPort } = endpointOf(name);
  return [
    ...["--name", name, "--listen", `${host}:${port}`, "--masters", addressesOfMasters(shape, endpointOf).join(",")],
    ...["--data", path.join(shape.basePath, name), "--health-port", String(healthPort)],
    ...["--join-secret-file", joinSecretFileOf(shape)],
    // Damage must be found within the duration of the test.
    ...["--scrub-period-seconds", "20"],
  ];
}

function gatewayParameters(shape: ClusterShape, name: string, endpointOf: Endpoints): readonly string[] {
  const { host, port } = endpointOf(name);
  return [
    ...["--name", name, "--host", host, "--port", String(port)],
    ...["--masters", addressesOfMasters(shape, endpointOf).join(",")],
    ...["--addresses-file", addressesFileOf(shape, name, endpointOf).file],
  ];
}

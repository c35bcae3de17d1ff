/** Everything that the flags of the processes depend on. */
export interface ClusterShape {
  readonly dataPath: string;
  readonly runPath: string;
  readonly clusterId: string;
  readonly host: string;
  readonly port: number;
  /** URL for users; empty = the gateway's own address. */
  readonly publicUrl: string;
  readonly trustedProxies: readonly string[];
  /** Settings that only the gateway reads. */
  readonly gatewayFlags: readonly string[];
  readonly masters: number;
  readonly replication: number;
  readonly chunkSizeBytes: number;
  readonly preset: string;
  readonly pagePath: string;
  /** Nodes of this machine join with this secret instead of a token. */
  readonly joinSecretFile: string;
  /** Empty = the sealing key was never changed. */
  readonly sealingKeysFile: string;
  /** Address for connections between the cluster's processes. */
  readonly innerHost: string;
  /** Private key (only for masters) and certificate of the cluster's authority. */
  readonly authority: { readonly keyFile: string; readonly certificateFile: string };
  /** host:port of the supervisor's service, on loopback. */
  readonly supervisorAddress: string;
  readonly supervisorSecretFile: string;
  /** The masters' ports, by the names of `masterPortNames`. */
  readonly ports: Readonly<Record<string, number>>;
}

/** A process with its flags. */
export interface PlannedProcess {
  readonly name: string;
  readonly package: "master" | "chunkserver" | "gateway";
  readonly parameters: readonly string[];
}

/** Each master needs a port for gRPC and one for health checks. */
export function masterPortNames(masters: number): readonly string[] {
  return masterNames(masters).flatMap(portNamesOf);
}

/** The names under which the ports of a process are stored. */
export function portNamesOf(name: string): readonly [grpc: string, health: string] {
  return [name, `${name}-health`];
}

/** Names of the chunkservers that the settings ask for. */
export function plannedNodeNames(chunkservers: number): readonly string[] {
  return Array.from({ length: chunkservers }, (_, index) => `node-${index + 1}`);
}

/** Flags of all masters, in starting order. */
export function planMasters(shape: ClusterShape): readonly PlannedProcess[] {
  const names = masterNames(shape.masters);
  const peers = names.map((name, index) => `${index + 1}=${addressOf(shape, shape.ports, name)}`).join(",");
  return names.map((name, index) => ({
    name,
    package: "master",
    parameters: [
      ...["--id", String(index + 1), "--name", name, "--listen", addressOf(shape, shape.ports, name), "--peers", peers],
      ...["--data", `${shape.dataPath}/${name}`, "--health-port", String(shape.ports[`${name}-health`] ?? 0)],
      ...["--replication", String(shape.replication), "--chunk-size-bytes", String(shape.chunkSizeBytes)],
      ...["--join-secret-file", shape.joinSecretFile, "--authority-file", shape.authority.keyFile],
      ...(shape.sealingKeysFile === "" ? [] : ["--sealing-keys-file", shape.sealingKeysFile]),
      ...sharedParameters(shape),
    ],
  }));
}

/** Flags of a chunkserver. `ports` has the names of `portNamesOf`. */
export function planNode(shape: ClusterShape, name: string, ports: Readonly<Record<string, number>>): PlannedProcess {
  const parameters = [
    ...["--name", name, "--listen", addressOf(shape, ports, name), "--masters", masterAddresses(shape)],
    ...["--data", `${shape.dataPath}/${name}`, "--health-port", String(ports[`${name}-health`] ?? 0)],
    ...["--join-secret-file", shape.joinSecretFile, "--authority", shape.authority.certificateFile],
    ...sharedParameters(shape),
  ];
  return { name, package: "chunkserver", parameters };
}

/** Flags of the gateway. */
export function planGateway(shape: ClusterShape): PlannedProcess {
  const parameters = [
    ...["--name", "gateway-1", "--host", shape.host, "--port", String(shape.port), "--masters", masterAddresses(shape)],
    ...["--public-url", shape.publicUrl, "--trusted-proxies", shape.trustedProxies.join(",")],
    ...shape.gatewayFlags,
    ...["--web-directory", shape.pagePath, "--run-directory", shape.runPath],
    ...["--cache-directory", `${shape.dataPath}/cache`, "--tls-directory", `${shape.dataPath}/tls`],
    ...["--supervisor", shape.supervisorAddress, "--supervisor-secret-file", shape.supervisorSecretFile],
    ...["--join-secret-file", shape.joinSecretFile, "--authority", shape.authority.certificateFile],
    ...sharedParameters(shape),
  ];
  return { name: "gateway-1", package: "gateway", parameters };
}

function masterNames(masters: number): readonly string[] {
  return Array.from({ length: masters }, (_, index) => `master-${index + 1}`);
}

function masterAddresses(shape: ClusterShape): string {
  return masterNames(shape.masters)
    .map((name) => addressOf(shape, shape.ports, name))
    .join(",");
}

function addressOf(
  { innerHost }: Pick<ClusterShape, "innerHost">,
  ports: Readonly<Record<string, number>>,
  name: string,
): string {
  return `${innerHost.includes(":") ? `[${innerHost}]` : innerHost}:${ports[name] ?? 0}`;
}

function sharedParameters({ clusterId, preset }: ClusterShape): readonly string[] {
  return ["--cluster-id", clusterId, "--preset", preset];
}

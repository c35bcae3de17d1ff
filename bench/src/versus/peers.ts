/** Starts the other stores on three machines. Each survives the loss of one machine, and otherwise has its defaults. */
import { randomBytes } from "node:crypto";
import { existsSync, globSync, rmSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import path from "node:path";
import { freePort, freePorts, runCommand } from "@holdfast/tests-harness";
import { type Machine, type Network, originOf } from "./network.ts";
import { openBucket } from "./s3-api.ts";
import type { Credentials } from "./signing-client.ts";
import { type Place, type Server, startServer, type Store } from "./store.ts";

/** The paths of the peers' programs. A program without a path is looked up in PATH. */
export type PeerPrograms = Readonly<Record<"minio" | "garage" | "weed", string | undefined>>;

export interface Peers {
  readonly starts: readonly ((place: Place) => Promise<Store>)[];
  /** A sentence for each peer that cannot run. */
  readonly omissions: readonly string[];
}

const peers = [
  { name: "MinIO", command: "minio", start: startMinio },
  { name: "Garage", command: "garage", start: startGarage },
  { name: "SeaweedFS", command: "weed", start: startSeaweed },
] as const;

/** MinIO assumes that it runs in a container if one of these files exists. */
const containerFiles = ["/.dockerenv", "/run/.containerenv"];

export function findPeers(programs: PeerPrograms, network: Network): Peers {
  const folders = (process.env["PATH"] ?? "").split(path.delimiter);
  const starts: Peers["starts"][number][] = [];
  const omissions: string[] = [];
  for (const { name, command, start } of peers) {
    const program = programs[command] ?? folders.map((folder) => path.resolve(folder, command)).find(existsSync);
    if (command !== "minio" && network.machines[0]?.certificateFolder !== undefined)
      omissions.push(`${name} was skipped, because the benchmark does not set up TLS for it.`);
    else if (program === undefined)
      omissions.push(`${name} was skipped, because \`${command}\` is not in PATH and \`--${command}\` was not given.`);
    else if (command === "minio" && network.isLoopback && containerFiles.some(existsSync))
      omissions.push("MinIO was skipped, because it does not form a cluster on loopback addresses in a container.");
    else starts.push((place) => start(program, network, place));
  }
  return { starts, omissions };
}

/** A machine with a folder and an S3 port for one store. */
interface Site extends Machine {
  readonly place: Place;
  readonly s3Port: number;
  readonly origin: string;
}

async function sitesOf({ machines }: Network, { folder, cleanup }: Place): Promise<readonly Site[]> {
  return Promise.all(
    machines.map(async (machine) => {
      const [place, s3Port] = [{ folder: path.join(folder, machine.name), cleanup }, await freePort()];
      await mkdir(place.folder, { recursive: true });
      return { ...machine, place, s3Port, origin: originOf(machine, s3Port) };
    }),
  );
}

/** The key has the format that Garage requires. */
function newCredentials(): Credentials {
  return { accessKeyId: `GK${randomBytes(12).toString("hex")}`, secretAccessKey: randomBytes(32).toString("hex") };
}

/** Waits until every server answers a GET of `target` with a status that `isReady` accepts. */
async function untilAnswering(
  sites: readonly Site[],
  servers: readonly Server[],
  target: string,
  isReady: (status: number) => boolean = () => true,
): Promise<void> {
  for (const [at, { origin }] of sites.entries())
    await servers[at]?.until("its S3 port", () =>
      fetch(origin + target).then(
        ({ status }) => isReady(status),
        () => false,
      ),
    );
}

async function accessOf(sites: readonly Site[], servers: readonly Server[], credentials: Credentials) {
  const origins = sites.map(({ origin }) => origin);
  return { origins, pids: servers.map(({ pid }) => pid), api: await openBucket(origins, credentials) };
}

/** Starts MinIO with one or two drives on each machine, and as many parity parts. */
export async function startMinio(
  program: string,
  network: Network,
  place: Place,
  driveCount: 1 | 2 = 2,
): Promise<Store> {
  const [sites, credentials] = [await sitesOf(network, place), newCredentials()];
  const drives = sites.flatMap(({ origin, place: { folder } }) =>
    [1, 2].slice(0, driveCount).map((number) => `${origin}${folder}/drive-${number}`),
  );
  const certificateFolder = network.machines[0]?.certificateFolder;
  const tlsFlags = certificateFolder === undefined ? [] : ["--certs-dir", certificateFolder];
  const settings = {
    MINIO_ROOT_USER: credentials.accessKeyId,
    MINIO_ROOT_PASSWORD: credentials.secretAccessKey,
    // The default for six drives is three parity parts. Two are enough to lose a machine, and are faster.
    MINIO_STORAGE_CLASS_STANDARD: `EC:${driveCount}`,
    // Without this setting, MinIO refuses to use folders on the system disk.
    MINIO_CI_CD: "on",
    MINIO_BROWSER: "off",
    MINIO_UPDATE: "off",
  };
  const servers = await Promise.all(
    sites.map((site) =>
      startServer(
        site.place,
        site.inside([program, "server", ...tlsFlags, "--address", `${site.address}:${site.s3Port}`, ...drives]),
        settings,
      ),
    ),
  );
  await untilAnswering(sites, servers, "/minio/health/cluster", (status) => status === 200);
  const version = /\d{4}-\d\d-\d\d/.exec(await runCommand([program, "--version"]))?.[0] ?? "unknown version";
  const layout =
    driveCount === 1
      ? "one drive on each machine; two data parts and one parity part"
      : "two drives on each machine; four data parts and two parity parts";
  return {
    name: "MinIO",
    description: `${version}: ${layout}; ${certificateFolder === undefined ? "no TLS" : "TLS"}. It syncs all parts, but not their folders.`,
    ...(await accessOf(sites, servers, credentials)),
  };
}

async function startGarage(program: string, network: Network, place: Place): Promise<Store> {
  const [sites, credentials] = [await sitesOf(network, place), newCredentials()];
  const secret = randomBytes(32).toString("hex");
  const commandAt = (site: Site, words: string) =>
    site.inside([program, "-c", path.join(site.place.folder, "garage.toml"), ...words.split(" ")]);
  const servers: Server[] = [];
  for (const site of sites) {
    const rpcAddress = `${site.address}:${await freePort()}`;
    const configuration = `metadata_dir = "${site.place.folder}/meta"
data_dir = "${site.place.folder}/data"
db_engine = "lmdb"
replication_factor = 3
rpc_bind_addr = "${rpcAddress}"
rpc_public_addr = "${rpcAddress}"
rpc_secret = "${secret}"
[s3_api]
s3_region = "us-east-1"
api_bind_addr = "${site.address}:${site.s3Port}"
`;
    await writeFile(path.join(site.place.folder, "garage.toml"), configuration, { mode: 0o600 });
    // By default, Garage logs every request.
    servers.push(await startServer(site.place, commandAt(site, "server"), { RUST_LOG: "garage=warn" }));
  }
  await untilAnswering(sites, servers, "/");
  const administer = (words: string) => runCommand(commandAt(sites[0] as Site, words));
  for (const site of sites) {
    const node = (await runCommand(commandAt(site, "node id -q"))).trim();
    if (site !== sites[0]) await administer(`node connect ${node}`);
    await administer(`layout assign -z ${site.name} -c 100G ${node.split("@")[0]}`);
  }
  await administer("layout apply --version 1");
  await administer(`key import --yes -n bench ${credentials.accessKeyId} ${credentials.secretAccessKey}`);
  await administer("key allow --create-bucket bench");
  const version = /^garage (\S+)/.exec(await runCommand([program, "--version"]))?.[1] ?? "unknown version";
  return {
    name: "Garage",
    description: `${version}: a node with LMDB on each machine; three replicas; encrypted RPC. By default, it syncs nothing.`,
    ...(await accessOf(sites, servers, credentials)),
  };
}

async function startSeaweed(program: string, network: Network, place: Place): Promise<Store> {
  const [sites, credentials] = [await sitesOf(network, place), newCredentials()];
  const keys = [{ accessKey: credentials.accessKeyId, secretKey: credentials.secretAccessKey }];
  const identities = JSON.stringify({ identities: [{ name: "bench", credentials: keys, actions: ["Admin"] }] });
  const portsOf = await Promise.all(sites.map(() => freePorts(7)));
  // An address has the form HOST:PORT.GRPC_PORT.
  const masters = sites.map(({ address }, at) => `${address}:${portsOf[at]?.slice(0, 2).join(".")}`);
  // SeaweedFS also serves each gRPC port on a Unix socket, and leaves the socket file behind.
  const socketFiles = `/tmp/seaweedfs-*-grpc-{${portsOf.flat().join()}}.sock`;
  place.cleanup.defer(() => globSync(socketFiles).forEach((file) => rmSync(file)));
  const start = async (site: Site, at: number, attemptsLeft = 3): Promise<Server> => {
    const portFlags = [
      "master.port",
      "master.port.grpc",
      "filer.port",
      "filer.port.grpc",
      "volume.port",
      "volume.port.grpc",
      "s3.port.grpc",
    ];
    const flags = [
      `-logdir=. server -dir=. -ip=${site.address} -master.peers=${masters.join()} -master.defaultReplication=002`,
      "-master.volumeSizeLimitMB=1024 -volume.max=100 -filer -filer.defaultReplicaPlacement=002 -filer.localSocket=filer.sock",
      `-s3 -s3.port=${site.s3Port} -s3.port.iceberg=0 -s3.config=s3.json -s3.localSocket=s3.sock`,
      ...portFlags.map((flag, position) => `-${flag}=${portsOf[at]?.[position]}`),
    ];
    await writeFile(path.join(site.place.folder, "s3.json"), identities);
    const server = await startServer(site.place, site.inside([program, ...flags.join(" ").split(" ")]));
    try {
      await untilAnswering([site], [server], "/");
      return server;
    } catch (error) {
      // A new filer exits if it asks another one for its metadata before that filer listens.
      if (attemptsLeft === 1 || !/bootstrap from.*traverse bfs metadata/.test(server.output())) throw error;
      return start(site, at, attemptsLeft - 1);
    }
  };
  const servers = await Promise.all(sites.map((site, at) => start(site, at)));
  const version = /\d+\.\d+/.exec(await runCommand([program, "version"]))?.[0] ?? "unknown version";
  return {
    name: "SeaweedFS",
    description: `${version}: a master, a volume server, a filer and S3 on each machine; three replicas; no TLS. The filers exchange names asynchronously. By default, it syncs nothing.`,
    isEventuallyConsistent: true,
    ...(await accessOf(sites, servers, credentials)),
    async verify() {
      const volumes = await runCommand([program, "shell", `-master=${masters.join()}`], "volume.list\n");
      const replicas = [...Map.groupBy(volumes.match(/volume id:\d+/gi) ?? [], String).values()];
      if (replicas.length === 0 || replicas.some(({ length }) => length !== 3))
        throw new Error(`SeaweedFS does not have three replicas of each volume:\n${volumes}`);
    },
  };
}

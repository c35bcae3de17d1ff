import { execFileSync } from "node:child_process";
import path from "node:path";
import type * as conformance from "@holdfast/tests-conformance";
import { type EdgeClient, freePort, signIn, testUser } from "@holdfast/tests-conformance";
import { Lan } from "../../../tests/chaos/src/cluster/lan.ts";
import { clearLeftovers } from "../../../tests/chaos/src/cluster/leftovers.ts";
import { Connection } from "./connection.ts";
import {
  binaryContent,
  deepFolder,
  type Place,
  type S3Service,
  type Server,
  startServer,
  type Store,
} from "./store.ts";

/** A checkout with its packages installed. */
export interface Build {
  readonly name: string;
  readonly checkout: string;
  /** Additional environment variables for a cluster on one machine. */
  readonly settings?: Readonly<Record<string, string>>;
}

export interface Layout {
  /** Starts Holdfast with `--processes`. Builds without that flag always use separate processes. */
  readonly hasProcesses: boolean;
  /** Runs the cluster on hosts in network namespaces instead of on one machine. */
  readonly hasHosts: boolean;
}

interface Cluster extends Pick<Store, "pids" | "description" | "verify"> {
  readonly client: EdgeClient;
}

export const thisBuild: Build = { name: "Holdfast", checkout: path.join(import.meta.dirname, "../../..") };

const account = { DFS_DEFAULT_USER_EMAIL: testUser.email, DFS_DEFAULT_USER_PASSWORD: testUser.password };

/** Names another checkout by its commit. */
export function buildOf(checkout: string): Build {
  const name = execFileSync("git", ["rev-parse", "--short=8", "HEAD"], { cwd: checkout, encoding: "utf8" }).trim();
  return { name, checkout: path.resolve(checkout) };
}

/**
 * Starts a build with its own launcher, as `npm start` does. A single-machine cluster stores its data in the `data`
 * subfolder of `place.folder`.
 */
export async function startHoldfast(build: Build, layout: Layout, place: Place): Promise<Store> {
  return storeOf(build, await (layout.hasHosts ? startHosts : startMachine)(build, layout, place), place);
}

/** Starts this build on one machine, and returns clients for its S3 API and its own HTTP API. */
export async function startHoldfastS3(layout: Layout, place: Place): Promise<{ s3: S3Service; own: Store }> {
  const s3Port = await freePort();
  const cluster = await startMachine(thisBuild, layout, place, { HOLDFAST_S3_PORT: String(s3Port) });
  const own = await storeOf(thisBuild, cluster, place);
  using connection = await Connection.open(own.origin);
  const { body } = await connection.send({
    method: "POST",
    target: "/holdfast.devices.v1.DeviceService/CreateS3Key",
    headers: `Authorization: Bearer ${cluster.client.token}\r\nContent-Type: application/json\r\n`,
    body: [Buffer.from(JSON.stringify({ name: "bench" }))],
    isBodyKept: true,
  });
  const { accessKeyId, secretAccessKey } = JSON.parse(body.toString()) as S3Service;
  const { name, description, pids } = own;
  return { own, s3: { name, description, pids, origin: `http://127.0.0.1:${s3Port}`, accessKeyId, secretAccessKey } };
}

async function storeOf(build: Build, { client, ...cluster }: Cluster, place: Place): Promise<Store> {
  const authorization = `Authorization: Bearer ${client.token}\r\n`;
  const call = async <Answer>(connection: Connection, method: string, message: object): Promise<Answer> => {
    const { body } = await connection.send({
      method: "POST",
      target: `/holdfast.drive.v1.DriveService/${method}`,
      headers: `${authorization}Content-Type: application/json\r\n`,
      body: [Buffer.from(JSON.stringify(message))],
      isBodyKept: true,
    });
    return JSON.parse(body.toString()) as Answer;
  };
  type WithEntry = { readonly entry: { readonly entryId: string; readonly sizeBytes: string } };
  using first = await Connection.open(client.origin);
  let folderId = "0";
  for (const name of deepFolder.split("/").slice(1))
    folderId = (await call<WithEntry>(first, "CreateFolder", { parentId: folderId, name })).entry.entryId;
  return {
    ...cluster,
    name: build.name,
    origin: client.origin,
    async upload(connection, folder, name, body) {
      const target = `/api/v1/files?parent=${folder === "" ? 0 : folderId}&name=${name}`;
      const headers = authorization + binaryContent;
      const response = await connection.send({ method: "PUT", target, headers, body, isBodyKept: true });
      const { entryId } = JSON.parse(response.body.toString()) as { readonly entryId: string };
      return { path: `${folder}/${name}`, target: `/api/v1/files/${entryId}/content` };
    },
    download: (connection, { target }, isBodyKept = false) =>
      connection.send({ method: "GET", target, headers: authorization, isBodyKept }),
    lookUp: async (connection, file) =>
      Number((await call<WithEntry>(connection, "GetEntry", { path: file.path })).entry.sizeBytes),
    createFolder: (connection, name) => call(connection, "CreateFolder", { name }),
    listPage: async (connection, offset) =>
      (await call<{ readonly entries: readonly unknown[] }>(connection, "ListFolder", { folderId, offset })).entries
        .length,
    putTree: (localPath, name) => runCommandLine(build, client, place, ["put", "-r", `${localPath}/.`, `/${name}`]),
  };
}

async function startMachine(
  build: Build,
  layout: Layout,
  place: Place,
  settings: Readonly<Record<string, string>> = {},
): Promise<Cluster> {
  const port = await freePort();
  const { pid } = await launch(place, npmStart(build, `--port ${port}`), layout, {
    ...account,
    ...build.settings,
    ...settings,
  });
  const description = "`npm start`: three masters, four nodes and a gateway; three replicas";
  return { pids: [pid], description, client: await signIn(`http://127.0.0.1:${port}`) };
}

/**
 * Starts three hosts with one master and one node each. The gateway under test runs on a fourth host, whose node is
 * drained. Every call to a master or a node therefore crosses the network, regardless of which master is the leader.
 */
async function startHosts(build: Build, layout: Layout, place: Place): Promise<Cluster> {
  const inside = "--master yes --gateway no";
  const joining = { two: inside, three: inside, front: "--master no --gateway yes" };
  const { lan, first, admin, pids } = await startLan(build, layout, place, { joining });
  await runCommandLine(build, admin, place, ["admin", "node", "drain", "front", "--wait", "--yes"]);
  const isAsDescribed = async (): Promise<boolean> => {
    const { masters = [], nodes = [], replication } = (await admin.admin.getStatus({})).status ?? {};
    const voters = masters.filter(({ role, isLearner }) => ["leader", "follower"].includes(role) && !isLearner);
    const isFrontEmpty = nodes.some(({ name, chunkCount }) => name === "front" && Number(chunkCount) === 0);
    return voters.length === 3 && replication === 3 && isFrontEmpty;
  };
  const verify = () => first.until("three masters, three replicas, and none at the gateway", isAsDescribed);
  await verify();
  const description = "three hosts with a master and a node each, the gateway on a fourth; three replicas";
  return { pids, description, verify, client: await signIn(`http://${lan.addressOf("front")}:8080`) };
}

interface LanPlan {
  /** The machines that join the machine "one", by name, with their flags. */
  readonly joining: Readonly<Record<string, string>>;
  /** The names of additional hosts, on which nothing is started. */
  readonly clients?: readonly string[];
  /** Environment variables for the machine "one". */
  readonly settings?: Readonly<Record<string, string>>;
}

/** Starts a cluster whose machines are network namespaces. Gateways listen on port 8080. Rejects without root. */
export async function startLan(
  build: Build,
  layout: Layout,
  place: Place,
  { joining, clients = [], settings = {} }: LanPlan,
): Promise<{ lan: Lan; first: Server; admin: EdgeClient; pids: readonly number[] }> {
  const missing = await Lan.missing();
  if (missing !== undefined) throw new Error(`Hosts in network namespaces are not available: ${missing}`);
  await clearLeftovers();
  const names = ["one", ...Object.keys(joining), ...clients];
  const lan = place.cleanup.adopt(await Lan.create(names), (made) => made.destroy());
  const start = (name: string, flags: string, variables: Readonly<Record<string, string>>) => {
    const own = `--name ${name} --advertise-host ${lan.addressOf(name)} --host 0.0.0.0 --base-port 7300`;
    const command = lan.inside(name, npmStart(build, `${own} ${flags}`));
    return launch({ ...place, folder: path.join(place.folder, name) }, command, layout, variables);
  };
  const first = await start("one", "--masters 1 --chunkservers 1 --preset production", { ...account, ...settings });
  const admin = await signIn(`http://${lan.addressOf("one")}:8080`);
  const pids = [first.pid];
  for (const [name, flags] of Object.entries(joining)) {
    const line = await runCommandLine(build, admin, place, ["admin", "machine", "add"]);
    pids.push((await start(name, flags, { HOLDFAST_JOIN: /hfj_\S+/.exec(line)?.[0] ?? "" })).pid);
  }
  return { lan, first, admin, pids };
}

function npmStart({ checkout }: Build, flags: string): readonly string[] {
  const inCheckout = (file: string): string => path.join(checkout, file);
  return [inCheckout("node_modules/nodejs/bin/node"), inCheckout("tools/launch.mjs"), "start", ...flags.split(" ")];
}

async function launch(
  place: Place,
  command: readonly string[],
  { hasProcesses }: Layout,
  settings: Readonly<Record<string, string>>,
): Promise<Server> {
  const own = {
    HOLDFAST_DATA: path.join(place.folder, "data"),
    // These settings are passed as environment variables, because earlier builds ignore unknown variables but would
    // refuse unknown flags.
    HOLDFAST_S3_PORT: "0",
    ...(hasProcesses ? { HOLDFAST_PROCESSES: "true" } : {}),
    // The launcher then ends with this process.
    npm_lifecycle_event: "start",
  };
  const server = await startServer(place, command, { ...own, ...settings }, "SIGTERM");
  await server.until("its ready line", (output) => output.includes("Holdfast is ready"));
  return server;
}

/** Runs the build's own `holdfast` and returns its output. */
async function runCommandLine(
  { checkout }: Build,
  { origin, token }: EdgeClient,
  { folder }: Place,
  words: readonly string[],
): Promise<string> {
  const own = (await import(path.join(checkout, "tests/conformance/src/index.ts"))) as typeof conformance;
  const bundles = `--import=${path.join(checkout, "tools/bundles.mjs")}`;
  const environment = { HOLDFAST_SERVER: origin, HOLDFAST_TOKEN: token, NODE_OPTIONS: bundles };
  return (await new own.CommandLine(path.join(folder, "profile")).ok(words, { environment })).stdout.toString();
}

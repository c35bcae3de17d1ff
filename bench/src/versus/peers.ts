import { execFile } from "node:child_process";
import { randomBytes } from "node:crypto";
import path from "node:path";
import { promisify } from "node:util";
import { freePort, freePorts } from "@holdfast/tests-conformance";
import { Connection } from "./connection.ts";
import { binaryContent, type Place, startServer, type Store } from "./store.ts";

const run = promisify(execFile);

/** Starts a master, four volume servers and a filer. Every upload asks for three replicas and `fsync`. */
export async function startSeaweed(program: string, { folder, cleanup }: Place): Promise<Store> {
  const start = async (name: string, words: string) => {
    const [port, grpcPort] = await freePorts(2);
    const command = [program, ...`-logdir=. ${words} -ip=127.0.0.1 -port=${port} -port.grpc=${grpcPort}`.split(" ")];
    return { port, grpcPort, ...(await startServer({ folder: path.join(folder, name), cleanup }, command)) };
  };
  const master = await start("master", "master -mdir=. -peers=none -defaultReplication=002");
  const address = `127.0.0.1:${master.port}.${master.grpcPort}`;
  const pids = [master.pid];
  for (const number of [1, 2, 3, 4])
    pids.push((await start(`volume-${number}`, `volume -dir=. -max=20 -mserver=${address}`)).pid);
  // Volumes that are made before all servers have registered would leave one of them without work.
  await master.until("its four volume servers", (output) => output.split("added volume server").length > 4);
  const filer = await start("filer", `filer -master=${address} -defaultReplicaPlacement=002 -localSocket=filer.sock`);
  const version = /\d+\.\d+/.exec((await run(program, ["version"])).stdout)?.[0] ?? "";
  const store: Store = {
    name: "SeaweedFS",
    description: `${version}: a master, four volume servers and a filer; three replicas, \`fsync=true\`; no sign-in`,
    pids: [...pids, filer.pid],
    ...byPath(`http://127.0.0.1:${filer.port}`, "", "?fsync=true"),
  };
  await filer.until("its first uploads", () => takesUploads(store));
  return store;
}

/** Starts MinIO on four folders, with a bucket that everybody may use, so that it checks no signatures. */
export async function startMinio(program: string, place: Place): Promise<Store> {
  const address = `127.0.0.1:${await freePort()}`;
  const password = randomBytes(16).toString("hex");
  const server = await startServer(place, [program, "server", "--address", address, "./disk-{1...4}"], {
    MINIO_ROOT_USER: "bench",
    MINIO_ROOT_PASSWORD: password,
    // Otherwise it refuses folders on the system's disk.
    MINIO_CI_CD: "on",
    MINIO_BROWSER: "off",
    MINIO_UPDATE: "off",
  });
  const signedPut = (target: string, body: string) =>
    run("curl", [
      ...["-fsS", "--noproxy", "*", "--aws-sigv4", "aws:amz:us-east-1:s3", "--user", `bench:${password}`],
      ...["-X", "PUT", "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", "--data", body, `http://${address}${target}`],
    ]);
  await run("curl", ["--version"]);
  await server.until("its bucket", () => isFulfilled(signedPut("/files", "")));
  const everybody = { Effect: "Allow", Principal: "*", Action: "s3:*", Resource: "arn:aws:s3:::files/*" };
  await signedPut("/files?policy=", JSON.stringify({ Version: "2012-10-17", Statement: [everybody] }));
  const version = /\d{4}-\d\d-\d\d/.exec((await run(program, ["--version"])).stdout)?.[0] ?? "";
  const store: Store = {
    name: "MinIO",
    description: `${version}: four folders, two of data and two of parity; no signatures`,
    pids: [server.pid],
    ...byPath(`http://${address}`, "/files", ""),
  };
  await server.until("its first uploads", () => takesUploads(store));
  return store;
}

/** Both peers take PUT, GET and HEAD at a file's path. */
function byPath(
  origin: string,
  prefix: string,
  uploadQuery: string,
): Pick<Store, "origin" | "upload" | "download" | "lookUp"> {
  return {
    origin,
    async upload(connection, folder, name, body) {
      const target = `${prefix}${folder}/${name}`;
      await connection.send({ method: "PUT", target: target + uploadQuery, headers: binaryContent, body });
      return { path: `${folder}/${name}`, target };
    },
    download: (connection, { target }, isBodyKept = false) => connection.send({ method: "GET", target, isBodyKept }),
    lookUp: async (connection, { target }) => (await connection.send({ method: "HEAD", target })).sizeBytes,
  };
}

/** A filer that has just started was seen to take one upload and then fail several at once. */
async function takesUploads(store: Store): Promise<boolean> {
  const upload = async (name: string): Promise<void> => {
    using connection = await Connection.open(store.origin);
    await store.upload(connection, "", name, [randomBytes(16_384)]);
  };
  const uploads = Array.from({ length: 16 }, (_, number) => isFulfilled(upload(`ready-${number}`)));
  return (await Promise.all(uploads)).every(Boolean);
}

function isFulfilled(promise: Promise<unknown>): Promise<boolean> {
  return promise.then(
    () => true,
    () => false,
  );
}

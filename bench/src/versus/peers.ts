import { execFile } from "node:child_process";
import { randomBytes } from "node:crypto";
import { writeFile } from "node:fs/promises";
import path from "node:path";
import { promisify } from "node:util";
import { freePort, freePorts } from "@holdfast/tests-conformance";
import { Connection } from "./connection.ts";
import { binaryContent, type Place, type S3Service, type Server, startServer, type Store } from "./store.ts";

const run = promisify(execFile);

/** Starts a master, four volume servers and a filer. */
async function launchSeaweed(program: string, { folder, cleanup }: Place) {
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
  // If volumes were created before all servers had registered, one server would have no work.
  await master.until("its four volume servers", (output) => output.split("added volume server").length > 4);
  const filer = await start("filer", `filer -master=${address} -defaultReplicaPlacement=002 -localSocket=filer.sock`);
  const version = /\d+\.\d+/.exec((await run(program, ["version"])).stdout)?.[0] ?? "";
  const description = `${version}: a master, four volume servers and a filer; three replicas`;
  return { master, address, filer, description, pids: [...pids, filer.pid] };
}

/** Starts SeaweedFS. Every upload asks for three replicas and `fsync`. */
export async function startSeaweed(program: string, place: Place): Promise<Store> {
  const { filer, description, pids } = await launchSeaweed(program, place);
  const store: Store = {
    name: "SeaweedFS",
    description: `${description}, \`fsync=true\`; no sign-in`,
    pids,
    ...byPath(`http://127.0.0.1:${filer.port}`, "", "?fsync=true"),
  };
  await filer.until("its first uploads", () => takesUploads(store));
  return store;
}

/**
 * Starts SeaweedFS with its S3 server and with a storage rule that requests `fsync`. In version 4.18, the S3 server
 * ignores that rule, so uploads only reach the page cache. SeaweedFS fixed this in pull request 10906, in August 2026.
 */
export async function startSeaweedS3(program: string, place: Place): Promise<S3Service> {
  const [port, grpcPort] = await freePorts(2);
  const [accessKey, secretKey] = ["bench", randomBytes(16).toString("hex")];
  const identity = { name: "bench", credentials: [{ accessKey, secretKey }], actions: ["Admin"] };
  const { master, address, filer, description, pids } = await launchSeaweed(program, place);
  const filerFlag = `-filer=127.0.0.1:${filer.port}.${filer.grpcPort}`;
  await writeFile(path.join(place.folder, "s3.json"), JSON.stringify({ identities: [identity] }));
  const flags = `-ip.bind=127.0.0.1 -port=${port} -port.grpc=${grpcPort} -port.iceberg=0 -config=s3.json -localSocket=s3.sock`;
  const s3 = await startServer(place, [program, "-logdir=.", "s3", filerFlag, ...flags.split(" ")]);
  const origin = `http://127.0.0.1:${port}`;
  await s3.until("its S3 port", () => isFulfilled(fetch(origin)));
  const shell = run(program, ["shell", `-master=${address}`, filerFlag]);
  shell.child.stdin?.end("fs.configure -locationPrefix=/buckets/ -replication=002 -fsync -apply\n");
  if (!/"fsync": +true/.test((await shell).stdout)) throw new Error("SeaweedFS has not taken the rule for fsync");
  const hasThreeReplicas = async (): Promise<boolean> => {
    const volumes = await (await fetch(`http://127.0.0.1:${master.port}/vol/status`)).text();
    const replicas = [...Map.groupBy(volumes.match(/"Id": ?\d+/g) ?? [], String).values()];
    return replicas.length > 0 && replicas.every(({ length }) => length === 3);
  };
  return {
    name: "SeaweedFS",
    description: `${description}; a rule asks for \`fsync\`, which the S3 of 4.18 ignores`,
    origin,
    pids: [...pids, s3.pid],
    accessKeyId: accessKey,
    secretAccessKey: secretKey,
    verify: () => master.until("three replicas of each volume", hasThreeReplicas),
  };
}

/** Starts MinIO on four folders. */
export async function startMinioS3(program: string, place: Place): Promise<S3Service & Pick<Server, "until">> {
  const address = `127.0.0.1:${await freePort()}`;
  const password = randomBytes(16).toString("hex");
  const server = await startServer(place, [program, "server", "--address", address, "./disk-{1...4}"], {
    MINIO_ROOT_USER: "bench",
    MINIO_ROOT_PASSWORD: password,
    // Without this setting, MinIO refuses to use folders on the system disk.
    MINIO_CI_CD: "on",
    MINIO_BROWSER: "off",
    MINIO_UPDATE: "off",
  });
  const version = /\d{4}-\d\d-\d\d/.exec((await run(program, ["--version"])).stdout)?.[0] ?? "";
  await server.until("its cluster", () =>
    fetch(`http://${address}/minio/health/cluster`).then(
      ({ ok }) => ok,
      () => false,
    ),
  );
  return {
    name: "MinIO",
    description: `${version}: four folders, two of data and two of parity`,
    origin: `http://${address}`,
    pids: [server.pid],
    accessKeyId: "bench",
    secretAccessKey: password,
    until: (what, condition) => server.until(what, condition),
  };
}

/** Starts MinIO with a public bucket, so that MinIO does not have to check request signatures. */
export async function startMinio(program: string, place: Place): Promise<Store> {
  const server = await startMinioS3(program, place);
  const { name, description, origin, pids, accessKeyId, secretAccessKey } = server;
  const signedPut = (target: string, body: string) =>
    run("curl", [
      ...[
        "-fsS",
        "--noproxy",
        "*",
        "--aws-sigv4",
        "aws:amz:us-east-1:s3",
        "--user",
        `${accessKeyId}:${secretAccessKey}`,
      ],
      ...["-X", "PUT", "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", "--data", body, origin + target],
    ]);
  await run("curl", ["--version"]);
  await server.until("its bucket", () => isFulfilled(signedPut("/files", "")));
  const everybody = { Effect: "Allow", Principal: "*", Action: "s3:*", Resource: "arn:aws:s3:::files/*" };
  await signedPut("/files?policy=", JSON.stringify({ Version: "2012-10-17", Statement: [everybody] }));
  const store: Store = { name, description: `${description}; no signatures`, pids, ...byPath(origin, "/files", "") };
  await server.until("its first uploads", () => takesUploads(store));
  return store;
}

/** Both SeaweedFS and MinIO accept PUT, GET and HEAD at a file's path. */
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

/** A newly started SeaweedFS filer can accept one upload and then fail several concurrent uploads. */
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

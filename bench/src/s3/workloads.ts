/** The S3 workloads. Every response is checked: bytes, sizes, ETags, and the keys of a listing and their order. */
import { createHash, hash } from "node:crypto";
import { waitFor } from "@holdfast/tests-conformance";
import { Connection } from "../versus/connection.ts";
import { binaryContent, type Running, type S3Service } from "../versus/store.ts";
import { expectSame, newContent, newName, type Operation, perStore, type Workload } from "../versus/workloads.ts";
import { SigningClient } from "./signing-client.ts";

/** Content with the ETag that S3 must give it. */
interface Content {
  readonly pieces: readonly Uint8Array[];
  readonly etag: string;
}

interface StoredObject extends Content {
  readonly key: string;
}

/** A way to upload the large file. */
export interface LargeUploader extends Running {
  readonly upload: Operation;
}

const smallBytes = 16_384;
const partBytes = 16 * 2 ** 20;
/** The number of parts that are uploaded concurrently, as in rclone and mc. */
const partsAtOnce = 4;
const listedPrefix = "photos/2026/summer/";

/** Returns the workloads that are compared with the peers. For `scale`, see the workloads in `versus`. */
export function smallWorkloads(scale: number): readonly Workload<S3Service>[] {
  const objects = Array.from({ length: Math.ceil(10_000 * scale) }, () => newObject(listedPrefix));
  const filled = perStore((service: S3Service) => fill(service, objects));
  const reading = (read: typeof getObject) => async (service: S3Service) => {
    const client = await filled(service);
    let position = 0;
    // The names are random, so consecutive reads do not access adjacent keys.
    return (connection: Connection) => read(client, connection, objects[position++ % objects.length] as StoredObject);
  };
  const many = {
    unit: "files",
    unitsPerOperation: 1,
    clientCount: 16,
    roundMs: Math.ceil(600 * scale),
    roundCount: 5,
    warmUpCount: 2,
    goal: 1.1,
  } as const;
  return [
    { ...many, what: "GET of 16 KiB, 16 clients", prepare: reading(getObject) },
    { ...many, what: "HEAD, 16 clients", prepare: reading(headObject) },
    {
      ...many,
      what: "list of 10,000 keys",
      unit: "keys",
      unitsPerOperation: objects.length,
      clientCount: 1,
      warmUpCount: 1,
      async prepare(service) {
        const client = await filled(service);
        const keys = objects.map(({ key }) => key).sort();
        return (connection) => listAll(client, connection, keys);
      },
    },
    {
      ...many,
      what: "PUT of 16 KiB, 16 clients",
      prepare(service) {
        const client = new SigningClient(service);
        return (connection) => putObject(client, connection, newObject("new/"));
      },
    },
  ];
}

/** Returns the workload that is compared with Holdfast's own HTTP API. Its goal applies to the first uploader. */
export function largeWorkload(sizeBytes: number): Workload<LargeUploader> {
  const once = { clientCount: 1, roundMs: 0, roundCount: 2, warmUpCount: 0 };
  return {
    ...once,
    what: "1 GiB up",
    unit: "MB",
    unitsPerOperation: sizeBytes / 1e6,
    goal: 0.85,
    prepare: ({ upload }) => upload,
  };
}

/** Uploads in parts. Its `verify` reads the last object and compares the bytes. */
export function inParts(service: S3Service, sizeBytes: number): LargeUploader {
  const client = new SigningClient(service);
  const parts = Array.from({ length: Math.ceil(sizeBytes / partBytes) }, (_, position) =>
    contentOf(Math.min(partBytes, sizeBytes - position * partBytes)),
  );
  const digests = Buffer.from(parts.map(({ etag }) => etag.slice(1, -1)).join(""), "hex");
  const listed = parts.map(({ etag }, at) => `<Part><PartNumber>${at + 1}</PartNumber><ETag>${etag}</ETag></Part>`);
  let key = "";
  const post = async (connection: Connection, query: Record<string, string>, xml: string) =>
    String(
      (await client.send(connection, { method: "POST", key, query, body: [Buffer.from(xml)], isBodyKept: true })).body,
    );
  return {
    ...service,
    name: "S3 in parts",
    description: `parts of ${partBytes / 2 ** 20} MiB, ${partsAtOnce} at once`,
    async upload(connection) {
      key = newName();
      const uploadId = /<UploadId>([^<]+)/.exec(await post(connection, { uploads: "" }, ""))?.[1] ?? "";
      await forEach(service, parts, partsAtOnce, async (own, { pieces, etag }, position) => {
        const query = { partNumber: String(position + 1), uploadId };
        expectSame((await client.send(own, { method: "PUT", key, query, body: pieces })).etag, etag);
      });
      const completion = `<CompleteMultipartUpload>${listed.join("")}</CompleteMultipartUpload>`;
      const answer = await post(connection, { uploadId }, completion);
      expectSame(/[\da-f]{32}-\d+/.exec(answer)?.[0], `${hash("md5", digests)}-${parts.length}`);
    },
    verify: () =>
      forEach(service, parts, 1, async (connection, part, position) => {
        const headers = `Range: bytes=${position * partBytes}-${(position + 1) * partBytes - 1}\r\n`;
        expectBytes((await client.send(connection, { method: "GET", key, headers, isBodyKept: true })).body, part);
      }),
  };
}

/** Creates the bucket and waits until it accepts uploads. Rejects if the service does not check signatures. */
export async function createBucket(service: S3Service): Promise<void> {
  using connection = await Connection.open(service.origin);
  const client = new SigningClient(service);
  await client.send(connection, { method: "PUT", key: "", body: [] });
  const stranger = new SigningClient({ ...service, secretAccessKey: "wrong" });
  const outcome = await stranger.send(connection, { method: "GET", key: "" }).then(() => "accepted", String);
  if (!outcome.includes("SignatureDoesNotMatch")) throw new Error(`${service.name}, a wrong signature: ${outcome}`);
  // SeaweedFS fails uploads while it creates a bucket's first volumes.
  const takesUploads = async (): Promise<boolean> => {
    const upload = () => forEach(service, [newObject("ready/")], 1, (own, object) => putObject(client, own, object));
    return (await Promise.allSettled(Array.from({ length: 16 }, upload))).every(({ status }) => status === "fulfilled");
  };
  await waitFor(`the first uploads of ${service.name}`, takesUploads, 60_000);
}

/** Stores the objects, then reads each, which also warms the caches. */
async function fill(service: S3Service, objects: readonly StoredObject[]): Promise<SigningClient> {
  const client = new SigningClient(service);
  for (const step of [putObject, getObject])
    await forEach(service, objects, 16, (connection, object) => step(client, connection, object));
  return client;
}

async function putObject(client: SigningClient, connection: Connection, object: StoredObject): Promise<void> {
  const { key, pieces, etag } = object;
  expectSame((await client.send(connection, { method: "PUT", key, headers: binaryContent, body: pieces })).etag, etag);
}

async function getObject(client: SigningClient, connection: Connection, object: StoredObject): Promise<void> {
  const { body, etag } = await client.send(connection, { method: "GET", key: object.key, isBodyKept: true });
  expectSame(etag, object.etag);
  expectBytes(body, object);
}

async function headObject(client: SigningClient, connection: Connection, object: StoredObject): Promise<void> {
  const { sizeBytes, etag } = await client.send(connection, { method: "HEAD", key: object.key });
  expectSame(etag, object.etag);
  expectSame(sizeBytes, smallBytes);
}

/** ListObjectsV2, in pages of 1,000. */
async function listAll(client: SigningClient, connection: Connection, keys: readonly string[]): Promise<void> {
  let count = 0;
  let token: string | undefined;
  do {
    const later = token === undefined ? {} : { "continuation-token": token };
    const query = { ...later, "list-type": "2", "max-keys": "1000", prefix: listedPrefix };
    const xml = (await client.send(connection, { method: "GET", key: "", query, isBodyKept: true })).body.toString(
      "latin1",
    );
    for (const [, key] of xml.matchAll(/<Key>([^<]*)/g)) expectSame(key, keys[count++] ?? "no more keys");
    token = xml.includes("<IsTruncated>true") ? /<NextContinuationToken>([^<]+)/.exec(xml)?.[1] : undefined;
  } while (token !== undefined);
  expectSame(count, keys.length);
}

/** Distributes the items over several connections. */
async function forEach<Item>(
  { origin }: Running,
  items: readonly Item[],
  connectionCount: number,
  work: (connection: Connection, item: Item, position: number) => Promise<void>,
): Promise<void> {
  const waiting = items.entries();
  const runClient = async (): Promise<void> => {
    using connection = await Connection.open(origin);
    for (const [position, item] of waiting) await work(connection, item, position);
  };
  await Promise.all(Array.from({ length: connectionCount }, runClient));
}

function newObject(prefix: string): StoredObject {
  return { key: prefix + newName(), ...contentOf(smallBytes) };
}

function contentOf(sizeBytes: number): Content {
  const pieces = newContent(sizeBytes);
  return { pieces, etag: `"${pieces.reduce((md5, piece) => md5.update(piece), createHash("md5")).digest("hex")}"` };
}

function expectBytes(body: Buffer, { pieces, etag }: Content): void {
  if (!body.equals((pieces.length === 1 ? pieces[0] : undefined) ?? Buffer.concat(pieces)))
    throw new Error(`other bytes came for the ETag ${etag}`);
}

/**
 * The mixed load of the endurance test. Every activity deletes as much as it creates, so the amount of live data stays
 * constant. Some activities abandon their requests, because error paths are the most likely ones to leak.
 */
import assert from "node:assert/strict";
import { randomBytes, randomUUID } from "node:crypto";
import { Role } from "@holdfast/proto/model/v1/model";
import { signIn, signInAsNewUser, testUser, type EdgeClient } from "@holdfast/tests-harness";
import { S3Client } from "../../../../packages/gateway/src/testing/s3-client.ts";
import { quadrants } from "../../../../packages/previews/src/testing/quadrants.ts";
import { chaosUser } from "../cluster/cluster-plan.ts";
import type { ThreeMachines } from "../upgrade/three-machines.ts";
import { sha256Of } from "../workload/contents.ts";
import type { SeededChance } from "../workload/seeded-chance.ts";

/** Something that a user does repeatedly. */
export interface Activity {
  readonly name: string;
  /** The time from one start to the next. An activity never overlaps with itself. */
  readonly intervalMs: number;
  /** Throws if a request fails or returns the wrong content. */
  run(gateway: Gateway): Promise<void>;
}

/** The owner's clients for one machine. */
export interface Gateway {
  readonly api: EdgeClient;
  readonly s3: S3Client;
  /** Sends a request with an app password, and returns its body. */
  dav(method: string, target: string, options?: { body?: BodyInit; headers?: Record<string, string> }): Promise<Buffer>;
}

interface StoredFile {
  readonly entryId: bigint;
  readonly sha256: string;
}

/** Most files are small. These sizes are stored in the log, in packs, in one chunk and in several chunks. */
const sizesBytes = [1000, 1000, 1000, 20_000, 20_000, 20_000, 100_000, 100_000, 400_000, 2_500_000];
const filesPerFolder = 300;

/** The folder whose files should be stored with parity. */
export const parityFolder = "striped";

/** Signs in at every machine. */
export async function connectGateways(cluster: ThreeMachines): Promise<readonly Gateway[]> {
  const gateways: Gateway[] = [];
  for (const { origin, s3Endpoint } of cluster.machines) {
    const api = await signIn(origin, chaosUser);
    const { password } = await api.security.createAppPassword({ name: `WebDAV at ${origin}` });
    const authorization = `Basic ${btoa(`${api.email}:${password}`)}`;
    const dav: Gateway["dav"] = async (method, target, options = {}) =>
      bodyOf(
        await fetch(`${origin}/dav/${target}`, { ...options, method, headers: { authorization, ...options.headers } }),
      );
    gateways.push({ api, dav, s3: new S3Client(s3Endpoint, await api.devices.createS3Key({ name: origin })) });
  }
  return gateways;
}

/** Stores the live data, and returns the activities that keep replacing it. */
export async function prepareActivities(first: Gateway, chance: SeededChance): Promise<readonly Activity[]> {
  const createFolder = async (name: string) => (await first.api.drive.createFolder({ name })).entry?.entryId ?? 0n;
  const scratchId = await createFolder("scratch");
  await createFolder("bucket");
  return [
    ...(await storedFiles(first, "replicated", await createFolder("replicated"), chance)),
    ...(await storedFiles(first, parityFolder, await createFolder(parityFolder), chance)),
    ...s3Activities(chance),
    webDavActivity,
    ...(await webActivities(scratchId, await signInAsNewUser(first.api))),
    ...abandonedTransfers(scratchId),
  ];
}

/** Fills a folder. One activity then replaces and verifies its files at random, and another lists it. */
async function storedFiles(first: Gateway, name: string, folderId: bigint, chance: SeededChance): Promise<Activity[]> {
  const put = (api: EdgeClient, position: number) =>
    store(api, folderId, randomBytes(sizesBytes[position % sizesBytes.length] ?? 0));
  const files: StoredFile[] = [];
  while (files.length < filesPerFolder) files.push(await put(first.api, files.length));
  const replace = async ({ api }: Gateway): Promise<void> => {
    const position = chance.between(0, filesPerFolder - 1);
    const { entryId, sha256 } = files[position] as StoredFile;
    assert.equal(sha256Of(await bodyOf(await api.get(entryId))), sha256);
    files[position] = await put(api, position);
    await api.drive.trashEntry({ entryId });
    await api.drive.purgeEntry({ entryId });
  };
  const list = async ({ api }: Gateway): Promise<void> => {
    assert.ok((await api.drive.listFolder({ folderId, limit: 500 })).entries.length >= filesPerFolder);
  };
  return [
    { name: `read and replace a ${name} file`, intervalMs: 1000, run: replace },
    { name: `list the ${name} files`, intervalMs: 5000, run: list },
  ];
}

function s3Activities(chance: SeededChance): readonly Activity[] {
  const send = async (s3: S3Client, ...request: Parameters<S3Client["send"]>) => {
    const answer = await s3.send(...request);
    assert.ok(answer.status < 300, `${request[0]} ${request[1]}: ${answer.outcome}`);
    return answer;
  };
  const useObject = async ({ s3 }: Gateway): Promise<void> => {
    const [target, body] = [`/bucket/${randomUUID()}/object`, randomBytes(chance.pick([1000, 20_000, 100_000]))];
    await send(s3, "PUT", target, { body });
    assert.ok(body.equals((await send(s3, "GET", target)).bytes));
    await send(s3, "GET", "/bucket?list-type=2");
    await send(s3, "DELETE", target);
  };
  const useParts = async ({ s3 }: Gateway): Promise<void> => {
    const target = `/bucket/${randomUUID()}`;
    const upload = `${target}?uploadId=${(await send(s3, "POST", `${target}?uploads`)).all("UploadId")[0]}`;
    const { etag } = (await send(s3, "PUT", `${upload}&partNumber=1`, { body: randomBytes(1_500_000) })).headers;
    if (chance.draw() < 0.3) return void (await send(s3, "DELETE", upload));
    const body = `<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>${etag}</ETag></Part></CompleteMultipartUpload>`;
    await send(s3, "POST", upload, { body });
    await send(s3, "DELETE", target);
  };
  return [
    { name: "S3 put, get, list and delete", intervalMs: 1000, run: useObject },
    { name: "S3 multipart upload", intervalMs: 15_000, run: useParts },
  ];
}

const webDavActivity: Activity = {
  name: "WebDAV save under a lock",
  intervalMs: 3000,
  async run({ api, dav }) {
    const [name, body] = [randomUUID(), randomBytes(30_000)];
    const lock = '<lockinfo xmlns="DAV:"><lockscope><exclusive/></lockscope><locktype><write/></locktype></lockinfo>';
    await dav("PUT", `scratch/${name}`, { body: "draft" });
    const token = /locktoken><[^>]*href>([^<]+)/.exec(
      String(await dav("LOCK", `scratch/${name}`, { body: lock })),
    )?.[1];
    await dav("PUT", `scratch/${name}`, { body, headers: { If: `(<${token}>)` } });
    await dav("UNLOCK", `scratch/${name}`, { headers: { "Lock-Token": `<${token}>` } });
    await dav("MOVE", `scratch/${name}`, { headers: { Destination: `${api.origin}/dav/scratch/${name}.bin` } });
    await dav("PROPFIND", "scratch/", { headers: { Depth: "1" } });
    assert.ok(body.equals(await dav("GET", `scratch/${name}.bin`)));
    await api.drive.purgeEntry({ entryId: await idOf(api, `/scratch/${name}.bin`) });
  },
};

async function webActivities(scratchId: bigint, colleague: EdgeClient): Promise<readonly Activity[]> {
  const photo = await quadrants(800, 600).jpeg().toBuffer();
  const documents: StoredFile[] = [];
  /** Each document lives long enough to be indexed, and has words that no other document has. */
  const search = async ({ api }: Gateway): Promise<void> => {
    const words = Array.from({ length: 200 }, () => randomBytes(4).toString("hex"));
    documents.push(await store(api, scratchId, Buffer.from(`minutes ${words.join(" ")}`), ".txt"));
    await api.drive.search({ text: "minutes" });
    for (const { entryId } of documents.splice(0, documents.length - 10)) await api.drive.purgeEntry({ entryId });
  };
  const preview = async ({ api }: Gateway): Promise<void> => {
    const { entryId } = await store(api, scratchId, Buffer.concat([photo, randomBytes(16)]), ".jpg");
    await bodyOf(await fetch(`${api.origin}/api/v1/files/${entryId}/thumbnail`, { headers: headersOf(api) }));
    await api.drive.purgeEntry({ entryId });
  };
  const share = async ({ api }: Gateway): Promise<void> => {
    const entryId = (await api.drive.createFolder({ parentId: scratchId, name: randomUUID() })).entry?.entryId ?? 0n;
    const file = await store(api, entryId, randomBytes(50_000));
    await api.share.setShares({ entryId, granteeNames: [colleague.email], role: Role.EDITOR });
    assert.equal(sha256Of(await bodyOf(await colleague.get(file.entryId))), file.sha256);
    const { link } = await api.links.createLink({ entryId });
    await bodyOf(await fetch(`${api.origin}${new URL(link?.address ?? "").pathname}/download`));
    await api.drive.purgeEntry({ entryId });
  };
  const visit = async (gateway: Gateway): Promise<void> => {
    const visitor = await signIn(gateway.api.origin, { ...testUser, email: colleague.email });
    await bodyOf(await fetch(visitor.origin));
    await visitor.drive.listRecent({});
    await gateway.api.admin.getStatus({});
    await visitor.session.signOut({});
  };
  const watch = async ({ api }: Gateway): Promise<void> => {
    const leaving = new AbortController();
    await api.drive.watch({}, { signal: leaving.signal })[Symbol.asyncIterator]().next();
    leaving.abort();
  };
  return [
    { name: "store a document and search", intervalMs: 5000, run: search },
    { name: "store a photo and preview it", intervalMs: 10_000, run: preview },
    { name: "share a folder and download its zip", intervalMs: 10_000, run: share },
    { name: "sign in and out", intervalMs: 30_000, run: visit },
    { name: "watch for changes and disconnect", intervalMs: 3000, run: watch },
  ];
}

function abandonedTransfers(scratchId: bigint): readonly Activity[] {
  const abandon = async ({ api }: Gateway): Promise<void> => {
    const { entryId } = await store(api, scratchId, randomBytes(6_000_000));
    await (await api.get(entryId)).body?.cancel();
    await api.drive.purgeEntry({ entryId });

    const leaving = new AbortController();
    let pieceCount = 0;
    const body = new ReadableStream({
      pull: (stream) => (pieceCount++ < 10 ? stream.enqueue(randomBytes(500_000)) : leaving.abort()),
    });
    const headers = { ...headersOf(api), "Content-Length": "9000000" };
    const request = { method: "PUT", body, headers, duplex: "half", signal: leaving.signal };
    await assert.rejects(fetch(`${api.origin}/api/v1/files?parent=${scratchId}&name=${randomUUID()}`, request));
  };
  return [{ name: "abandon a download and an upload", intervalMs: 30_000, run: abandon }];
}

async function store(api: EdgeClient, parentId: bigint, bytes: Buffer, suffix = ".bin"): Promise<StoredFile> {
  const answer = await bodyOf(await api.put(randomUUID() + suffix, bytes, { parentId }));
  return { entryId: BigInt((JSON.parse(String(answer)) as { entryId: string }).entryId), sha256: sha256Of(bytes) };
}

async function idOf(api: EdgeClient, path: string): Promise<bigint> {
  return (await api.drive.getEntry({ path })).entry?.entryId ?? 0n;
}

function headersOf({ token }: EdgeClient): Record<string, string> {
  return { Authorization: `Bearer ${token}` };
}

/** Returns the body of a response, and throws unless the request has succeeded. */
async function bodyOf(response: Response): Promise<Buffer> {
  const body = Buffer.from(await response.arrayBuffer());
  assert.ok(response.ok, `${response.url} answered ${response.status}: ${body.subarray(0, 200).toString()}`);
  return body;
}

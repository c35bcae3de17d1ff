import { hash, randomBytes } from "node:crypto";
import { create } from "@bufbuild/protobuf";
import { must } from "@holdfast/base";
import { GetFileLayoutRequestSchema } from "@holdfast/proto/master/v1/content";
import { afterAll, beforeAll, expect, test } from "vitest";
import { findPath } from "../../../../../tests/simulation/src/checkers/chunk-files.ts";
import { collect } from "../../fs/limits/incoming-bytes.ts";
import { startHttpGateway, type HttpGateway } from "../../testing/http-gateway.ts";
import { connectS3, publicPolicy, type S3Client } from "../../testing/s3-client.ts";

const chunkBytes = 200_000;
let http: HttpGateway;
let s3: S3Client;

beforeAll(async () => {
  http = await startHttpGateway({ chunkSizeBytes: chunkBytes });
  s3 = await connectS3(http, await http.serveS3());
  await s3.send("PUT", "/data");
});
afterAll(() => http.stop());

const files = () => http.gateway.files(http.caller, http.scope());

async function uploadInParts(body: Buffer): Promise<void> {
  const [uploadId] = (await s3.send("POST", "/data/dump?uploads")).all("UploadId");
  await s3.send("PUT", `/data/dump?uploadId=${uploadId}&partNumber=1`, { body });
  const part = `<Part><PartNumber>1</PartNumber><ETag>${hash("md5", body)}</ETag></Part>`;
  await s3.send("POST", `/data/dump?uploadId=${uploadId}`, {
    body: `<CompleteMultipartUpload>${part}</CompleteMultipartUpload>`,
  });
}

test("every kind of S3 write frees the object that it replaces", async () => {
  await s3.send("PUT", "/data/source", { body: randomBytes(10_000) });
  for (const [sizeBytes, write] of [
    [9000, () => s3.send("PUT", "/data/dump", { body: randomBytes(9000) })],
    [500_000, () => s3.send("PUT", "/data/dump", { body: randomBytes(500_000) })],
    [10_000, () => s3.send("PUT", "/data/dump", { headers: { "x-amz-copy-source": "data/source" } })],
    [7, () => s3.postForm("data", { key: "dump" })],
    [8000, () => uploadInParts(randomBytes(8000))],
  ] as const) {
    await write();
    expect(Number((await files().usage()).usedBytes)).toBe(10_000 + sizeBytes);
  }
});

test("a download continues with the object that it began with, even if that has been replaced and freed", async () => {
  const body = randomBytes(3 * chunkBytes);
  await s3.send("PUT", "/data/read", { body });
  await s3.send("PUT", "/data?policy", { body: publicPolicy("data") });
  const visit = await http.gateway.linkVisits.openBucket(
    { bucket: "data", key: "read", ip: "", client: "" },
    http.scope(),
  );
  const readers = [files(), http.gateway.files(must(visit.caller, "the bucket is public"), http.scope())];
  const opened = await Promise.all(readers.map((reader) => reader.bucket("data").open("read")));
  const principal = { kind: { case: "account", value: { userId: http.caller.userId } } } as const;
  const request = create(GetFileLayoutRequestSchema, { path: "/data/read", principal });
  const { chunks } = await http.masters.queries.getFileLayout(request, http.scope());
  const keys = chunks.map(({ chunkId, generation }) => ({ chunkId: Number(chunkId), generation }));
  const isStored = () => http.cluster.nodes.some(({ machine }) => keys.some((key) => findPath(machine, key)));
  expect(isStored()).toBe(true);
  await s3.send("PUT", "/data/read", { body: "next" });
  await expect.poll(isStored, { timeout: 20_000 }).toBe(false);
  const range = { offsetBytes: 10, lengthBytes: body.length - 20 };
  for (const { file } of opened) {
    const pieces = await collect(must(file, "an object has content").read(range, http.scope()));
    expect(Buffer.concat(pieces).equals(body.subarray(10, -10))).toBe(true);
  }
});

test("ListObjectVersions gives each version of a key its own time", async () => {
  await s3.send("PUT", "/versioned");
  const enabling = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>";
  await s3.send("PUT", "/versioned?versioning", { body: enabling });
  await Promise.all(Array.from({ length: 8 }, (_, at) => s3.send("PUT", "/versioned/key", { body: String(at) })));
  const times = (await s3.send("GET", "/versioned?versions")).all("LastModified");
  expect([...new Set(times)].sort().reverse()).toEqual(times);
  expect(times).toHaveLength(8);
});

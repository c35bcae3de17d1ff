/** Tests the checksums of bodies that consist of several chunks, whose SHA-256 is computed only if it is needed. */
import { hash, randomBytes } from "node:crypto";
import { toHex } from "@holdfast/base";
import { afterAll, beforeAll, expect, test } from "vitest";
import { apiOf } from "../testing/calls.ts";
import { startHttpGateway, type HttpGateway } from "../testing/http-gateway.ts";
import { connectS3, S3Client, type S3Call } from "../testing/s3-client.ts";

const body = randomBytes(150_000);
const other = randomBytes(body.length);
/** A body in signed chunks states no SHA-256 of the whole. */
const chunks = { lengthBytes: 65_536 };

let http: HttpGateway;
let s3: S3Client;

beforeAll(async () => {
  http = await startHttpGateway();
  s3 = await connectS3(http, await http.serveS3());
  await s3.send("PUT", "/bucket");
});
afterAll(() => http.stop());

const entryOf = async (key: string) =>
  (await http.gateway.files(http.caller, http.scope()).stat({ path: `/bucket/${key}` })).entry;

test("a SHA-256 that nobody has stated is unknown until a client requests it, and is computed once", async () => {
  await s3.send("PUT", "/bucket/unstated", { body, chunks });
  const { entryId, versionId, sha256 } = await entryOf("unstated");
  expect(sha256).toHaveLength(0);
  for (let count = 0; count < 2; count++) {
    const found = await apiOf(http.gateway, http.caller, http.scope()).getFileSha256({ entryId });
    expect([found.versionId, toHex(found.sha256)]).toEqual([versionId, hash("sha256", body)]);
  }
  expect(http.commands.filter((kind) => kind === "saveVersionHash")).toHaveLength(1);
});

test("the ranges of a file have SHA-256 hashes unless the client accepts BLAKE3", async () => {
  await s3.send("PUT", "/bucket/ranges", { body, chunks });
  const { entryId } = await entryOf("ranges");
  const api = apiOf(http.gateway, http.caller, http.scope());
  let offset = 0;
  for (const { lengthBytes, sha256 } of (await api.getFileHashes({ entryId })).ranges)
    expect(toHex(sha256)).toBe(hash("sha256", body.subarray(offset, (offset += lengthBytes))));
  expect(offset).toBe(body.length);
  expect((await api.getFileHashes({ entryId, acceptsBlake3: true })).ranges[0]?.sha256).toHaveLength(33);
});

test.each<{ where: string; refusal: string; call: (stated: Buffer) => S3Call }>([
  {
    where: "signature",
    refusal: "400 XAmzContentSHA256Mismatch",
    call: (stated) => ({ body: stated, tamper: () => body }),
  },
  {
    where: "header",
    refusal: "400 BadDigest",
    call: (stated) => ({ body, headers: { "x-amz-checksum-sha256": hash("sha256", stated, "base64") } }),
  },
  {
    where: "trailer",
    refusal: "400 BadDigest",
    call: (stated) => ({
      body,
      chunks: { ...chunks, trailer: `x-amz-checksum-sha256:${hash("sha256", stated, "base64")}` },
    }),
  },
])("a SHA-256 in the $where is verified for objects and parts, and is stored", async ({ where, refusal, call }) => {
  const target = `/bucket/${where}`;
  const upload = `${target}?uploadId=${(await s3.send("POST", `${target}?uploads`)).all("UploadId")[0]}`;
  for (const url of [target, `${upload}&partNumber=1`])
    expect((await s3.send("PUT", url, call(other))).outcome).toBe(refusal);
  expect((await s3.send("HEAD", target)).status).toBe(404);
  expect((await s3.send("GET", upload)).all("PartNumber")).toEqual([]);
  for (const url of [target, `${upload}&partNumber=1`])
    expect((await s3.send("PUT", url, call(body))).outcome).toBe("200");
  expect(toHex((await entryOf(where)).sha256)).toBe(hash("sha256", body));
});

test.each([{}, { chunks }])("a body that passes through pooled buffers is stored unchanged with %j", async (call) => {
  const text = randomBytes(1_100_000).toString("hex");
  const headers = { "content-md5": hash("md5", text, "base64") };
  expect((await s3.send("PUT", "/bucket/pooled", { ...call, body: text, headers })).outcome).toBe("200");
  expect(hash("md5", (await s3.send("GET", "/bucket/pooled")).text, "base64")).toBe(headers["content-md5"]);
});

test("a retry is recognised without a SHA-256, and other content with the same id is refused", async () => {
  const headers = { "if-none-match": "*", "amz-sdk-invocation-id": "one" };
  const put = async (client: S3Client, sent: Buffer) =>
    (await client.send("PUT", "/bucket/retried", { body: sent, chunks, headers })).status;
  expect(await put(s3, body)).toBe(200);
  expect((await entryOf("retried")).sha256).toHaveLength(0);
  const second = new S3Client(await http.serveS3({ isSecond: true }), s3.key);
  expect([await put(second, body), await put(s3, body), await put(s3, other)]).toEqual([200, 200, 400]);
});

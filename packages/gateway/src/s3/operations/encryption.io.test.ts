import { create } from "@bufbuild/protobuf";
import { HoldfastError, type ErrorKind } from "@holdfast/base";
import { GetEncryptionStatusResponseSchema } from "@holdfast/proto/encryption/v1/encryption";
import { afterAll, beforeAll, expect, test } from "vitest";
import { startHttpGateway, type HttpGateway } from "../../testing/http-gateway.ts";
import { connectS3, type S3Answer, type S3Client } from "../../testing/s3-client.ts";

const name = "x-amz-server-side-encryption";
const headers = { [name]: "AES256" };
const configuration = (algorithm: string) =>
  `<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>${algorithm}</SSEAlgorithm></ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>`;

let http: HttpGateway;
let s3: S3Client;
let queryCount = 0;

beforeAll(async () => {
  http = await startHttpGateway();
  s3 = await connectS3(http, await http.serveS3());
  await s3.send("PUT", "/bucket");
  await s3.send("PUT", "/bucket/key", { body: "first" });
});
afterAll(() => http.stop());

/** Replaces the masters' answer, because simulated clusters have no machines. Also expires the gateway's cache. */
function setStatus(status: boolean | ErrorKind): void {
  const getEncryptionStatus = async () => {
    queryCount++;
    if (typeof status === "string") throw new HoldfastError(status, "The masters refused the query.");
    return create(GetEncryptionStatusResponseSchema, { areAllEncrypted: status, unencryptedNames: ["attic"] });
  };
  http.masters.queries = { ...http.masters.queries, getEncryptionStatus };
  const { clock } = http.gateway;
  const earlier = clock.monotonicMs.bind(clock);
  clock.monotonicMs = () => earlier() + 5000;
}

const summary = ({ outcome, headers: received }: S3Answer) => `${outcome} ${String(received[name] ?? "-")}`;

test("a cluster that is not encrypted refuses the header, and says what to do", async () => {
  const refused = await s3.send("PUT", "/bucket/key", { headers });
  expect(summary(refused)).toBe("501 NotImplemented -");
  expect(refused.text).toMatch(/Turn off server-side encryption in your client, or ask your administrator/);
  expect((await s3.send("POST", "/bucket/key?uploads", { headers })).status).toBe(501);
  expect((await s3.postForm("bucket", { key: "key", ...headers })).status).toBe(501);
  expect((await s3.send("PUT", "/bucket?encryption", { body: configuration("AES256") })).status).toBe(501);
  expect((await s3.send("GET", "/bucket?encryption")).outcome).toBe(
    "404 ServerSideEncryptionConfigurationNotFoundError",
  );
  const read = await s3.send("GET", "/bucket/key");
  expect([summary(read), read.text]).toEqual(["200 -", "first"]);
});

test.for<Record<string, string>>([headers, {}])(
  "an encrypted cluster reports AES256 for writes with the headers %j, and for reads",
  async (asked) => {
    setStatus(true);
    queryCount = 0;
    const send = (method: string, target: string, more = {}, body = "") =>
      s3.send(method, `/bucket/${target}`, { headers: { ...asked, ...more }, body });
    const source = { "x-amz-copy-source": "bucket/key" };
    const created = await send("POST", "large?uploads");
    const upload = `large?uploadId=${created.all("UploadId").join()}`;
    const copiedPart = await send("PUT", `${upload}&partNumber=1`, source);
    const part = await send("PUT", `${upload}&partNumber=1`, {}, "part");
    const parts = `<Part><PartNumber>1</PartNumber><ETag>${part.headers.etag}</ETag></Part>`;
    const answers = [
      created,
      copiedPart,
      part,
      await send("POST", upload, {}, `<CompleteMultipartUpload>${parts}</CompleteMultipartUpload>`),
      await send("PUT", "small", {}, "content"),
      await send("PUT", "copy", source),
      await s3.postForm("bucket", { key: "form", success_action_status: "200", ...asked }),
      await s3.send("GET", "/bucket/key"),
      await s3.send("HEAD", "/bucket/large"),
    ];
    expect(answers.map(summary)).toEqual(answers.map(() => "200 AES256"));
    expect(queryCount).toBeLessThan(answers.length);
    expect(summary(await s3.send("GET", "/bucket/missing"))).toBe("404 NoSuchKey -");
  },
);

test("an object can be copied onto itself to request encryption", async () => {
  const copy = await s3.send("PUT", "/bucket/key", { headers: { ...headers, "x-amz-copy-source": "bucket/key" } });
  expect(summary(copy)).toBe("200 AES256");
});

test("every bucket of an encrypted cluster has AES256 as its default encryption", async () => {
  expect((await s3.send("PUT", "/bucket?encryption", { body: configuration("AES256") })).outcome).toBe("200");
  expect((await s3.send("DELETE", "/bucket?encryption")).outcome).toBe("204");
  expect((await s3.send("GET", "/bucket?encryption")).all("SSEAlgorithm")).toEqual(["AES256"]);
  expect((await s3.send("PUT", "/bucket?encryption", { body: configuration("aws:kms") })).status).toBe(501);
});

test.for([
  [{ [name]: "aws:kms" }, /KMS keys/],
  [{ [name]: "aws:kms:dsse" }, /KMS keys/],
  [{ ...headers, [`${name}-aws-kms-key-id`]: "key" }, /KMS keys/],
  [{ [`${name}-customer-algorithm`]: "AES256" }, /customer-provided keys/],
  [{ "x-amz-copy-source-server-side-encryption-customer-algorithm": "AES256" }, /customer-provided keys/],
  [{ [name]: "ROT13" }, /must be AES256/],
] as const)("an encrypted cluster refuses %j", async ([asked, message]) => {
  expect((await s3.send("PUT", "/bucket/key", { headers: asked })).all("Message").join()).toMatch(message);
  expect((await s3.send("GET", "/bucket/key")).text).toBe("first");
});

test.for([
  [false, "501 NotImplemented -"],
  ["unavailable", "503 SlowDown -"],
] as const)("encryption is no longer claimed after the masters' answer changes to %s", async ([status, outcome]) => {
  setStatus(true);
  expect(summary(await s3.send("HEAD", "/bucket/key"))).toBe("200 AES256");
  setStatus(status);
  expect(summary(await s3.send("HEAD", "/bucket/key"))).toBe("200 -");
  const write = await s3.send("PUT", "/bucket/key", { headers });
  expect(summary(write)).toBe(outcome);
  expect(write.text).not.toContain("attic");
});

/** Tests that invalid requests are refused and change nothing. */
import { createHmac, hash } from "node:crypto";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { request, type IncomingMessage } from "node:http";
import { crc32 } from "node:zlib";
import { afterAll, beforeAll, expect, test } from "vitest";
import { sendRaw } from "../http/testing/raw-http.ts";
import { startHttpGateway, type HttpGateway } from "../testing/http-gateway.ts";
import { connectS3, S3Client, type S3Call } from "../testing/s3-client.ts";
import { s3Model } from "../testing/s3-model.ts";
import { parseAddress } from "./address.ts";
import { extensions } from "./extensions.ts";
import { operations } from "./operations.ts";
import { createRouter } from "./routing.ts";

let http: HttpGateway;
let s3: S3Client;

beforeAll(async () => {
  http = await startHttpGateway();
  s3 = await connectS3(http, await http.serveS3());
  await s3.send("PUT", "/bucket");
  await s3.send("PUT", "/bucket/key", { body: "first" });
});
afterAll(() => http.stop());

const outcomeOf = async (...call: Parameters<S3Client["send"]>) => (await s3.send(...call)).outcome;
const expectUnchanged = async () => expect((await s3.send("GET", "/bucket/key")).text).toBe("first");
const crc32Of = (data: string | Uint8Array) =>
  Buffer.from(crc32(data).toString(16).padStart(8, "0"), "hex").toString("base64");

test("each S3 operation is either recognised correctly or gets 501, and is never mistaken for another operation", async () => {
  const route = createRouter(operations);
  const served = new Set(operations.map(({ name }) => name));
  // These two operations differ from ListBuckets and from a form upload only in their host.
  const told = s3Model.filter(({ name }) => name !== "ListDirectoryBuckets" && name !== "WriteGetObjectResponse");
  for (const { name: modelName, method, target, isCopy } of told) {
    // The model keeps four deprecated operations that send the same requests as their successors.
    const name = modelName.replace(/^(Get|Put)Bucket(Lifecycle|Notification)$/, "$&Configuration");
    const headers = isCopy ? { "x-amz-copy-source": "bucket/key" } : {};
    expect(route(method, parseAddress("", target, []), headers)?.name).toBe(served.has(name) ? name : undefined);
    if (!served.has(name)) expect([name, (await s3.send(method, target, { headers })).status]).toEqual([name, 501]);
  }
  for (const method of ["PUT", "POST", "DELETE"])
    expect(await outcomeOf(method, "/bucket/key?tomorrow")).toBe("501 NotImplemented");
  expect(await outcomeOf("GET", "/bucket/key?cache=1&x-id=GetObject")).toBe("200");
  await expectUnchanged();
});

test("a header that changes the meaning of a write gets 501, even if it is in the query", async () => {
  for (const [name, value] of Object.entries({
    "x-amz-write-offset-bytes": "5",
    "x-amz-server-side-encryption": "AES256",
    "x-amz-bucket-namespace": "account-regional",
    "x-amz-of-tomorrow": "1",
    "content-range": "bytes 5-9/10",
  }))
    expect(await outcomeOf("PUT", "/bucket/key", { headers: { [name]: value } })).toBe("501 NotImplemented");
  expect(await outcomeOf("PUT", "/bucket/key?X-Amz-Write-Offset-Bytes=5")).toBe("501 NotImplemented");
  expect(await outcomeOf("DELETE", "/bucket/key", { headers: { "if-none-match": "*" } })).toBe("501 NotImplemented");
  await expectUnchanged();
  const headers = { "x-amz-acl": "private", "x-amz-storage-class": "STANDARD" };
  expect(await outcomeOf("PUT", "/bucket/plain", { headers })).toBe("200");
});

test("MinIO's extensions are refused instead of ignored, and the reference lists all of them", async () => {
  for (const [method, name] of [
    ["PUT", "x-amz-meta-snowball-auto-extract"],
    ["PUT", "x-minio-of-tomorrow"],
    ["GET", "x-minio-extract"],
    ["DELETE", "x-minio-force-delete"],
  ] as const) {
    const refusal = await s3.send(method, "/bucket/key", { headers: { [name]: "true" } });
    expect([refusal.status, refusal.all("Header")]).toEqual([501, [name]]);
    expect(await outcomeOf(method, `/bucket/key?${name.toUpperCase()}=true`)).toBe("501 NotImplemented");
  }
  expect(await outcomeOf("GET", "/bucket/key?lambdaArn=redact")).toBe("501 NotImplemented");
  expect((await s3.postForm("bucket", { key: "key", "x-minio-fanout-list": "{}" })).status).toBe(501);
  await expectUnchanged();
  expect(await outcomeOf("GET", "/bucket?list-type=2&unsorted=true")).toBe("200");
  const reference = await readFile(
    new URL("../../../../docs/reference/minio-compatibility.md", import.meta.url),
    "utf8",
  );
  expect([...extensions.keys()].filter((name) => !reference.includes(`\`${name}\``))).toEqual([]);
});

test("a request for temporary credentials is refused in the format of STS", async () => {
  const { text } = await s3.sendUnsigned("POST", "/", { body: "Action=AssumeRole" });
  expect(text).toMatch(/<ErrorResponse .*<Error>.*<Code>NotImplemented<.*temporary credentials/);
});

test.each<[string, Record<string, string>, Record<string, string>]>([
  ["GET /bucket/key", { range: "bytes=9-" }, { ActualObjectSize: "5", RangeRequested: "bytes=9-" }],
  ["GET /bucket/a%26b", {}, { Key: "a&amp;b", Resource: "/bucket/a&amp;b", HostId: "holdfast" }],
  ["GET /bucket/key?versionId=999", {}, { VersionId: "999" }],
  ["GET /bucket/key?uploadId=x", {}, { UploadId: "x" }],
  ["GET /bucket?max-keys=x", {}, { ArgumentName: "max-keys", ArgumentValue: "x" }],
  ["GET /bucket/key", { "if-match": "x", "if-none-match": "y" }, { Condition: "If-Match" }],
  ["PUT /bucket/key", { "if-none-match": "*" }, { Condition: "If-None-Match" }],
  ["PUT /bucket/key", { "content-md5": hash("md5", "x", "base64") }, { CalculatedDigest: hash("md5", "", "base64") }],
  ["PUT /bucket/key", { "x-amz-copy-source": "bucket/gone" }, { Key: "gone" }],
  ["PUT /bucket/key", { "x-amz-copy-source": "gone/key" }, { BucketName: "gone" }],
  ["PUT /gone/key", { "x-amz-copy-source": "bucket/key" }, { BucketName: "gone" }],
])("the error for %s with %j has the fields %j", async (line, headers, fields) => {
  const [method = "", target = ""] = line.split(" ");
  const error = await s3.send(method, target, { headers });
  expect(Object.keys(fields).flatMap((name) => error.all(name))).toEqual(Object.values(fields));
});

test.each([10, 300_000])(
  "a body of %i bytes is stored only if its stated length and checksums are correct",
  async (length) => {
    const body = Buffer.alloc(length, "abc");
    const flipped = (at: number) => (sent: Buffer) => sent.fill(sent.readUInt8(at) ^ 1, at, at + 1);
    const chunks = { lengthBytes: 65_536 };
    const trailer = `x-amz-checksum-crc32:${crc32Of(body)}`;
    const framed = (end: string) => ({
      headers: {
        "x-amz-content-sha256": "STREAMING-UNSIGNED-PAYLOAD-TRAILER",
        "x-amz-trailer": "x-amz-checksum-crc32",
      },
      body: `${length.toString(16)}\r\n${body.toString()}\r\n${end}`,
    });
    const announced = (value: string) => ({ "x-amz-trailer": "x-amz-checksum-crc32", "x-amz-checksum-crc32": value });
    const refused: [string, S3Call][] = [
      ["400 BadDigest", { chunks, headers: announced(crc32Of("other")) }],
      ["400 BadDigest", { chunks: { ...chunks, trailer }, headers: announced(crc32Of("other")) }],
      [
        "400 BadDigest",
        { chunks: { ...chunks, trailer: "x-amz-checksum-crc32:AAAAAA==" }, headers: announced(crc32Of(body)) },
      ],
      ["400 XAmzContentSHA256Mismatch", { tamper: flipped(3) }],
      ["400 BadDigest", { headers: { "content-md5": hash("md5", "other", "base64") } }],
      ["400 BadDigest", { headers: { "x-amz-checksum-crc32": crc32Of("") } }],
      ["400 BadDigest", { chunks: { ...chunks, trailer: `x-amz-checksum-crc32:${crc32Of("other")}` } }],
      ["403 SignatureDoesNotMatch", { chunks, tamper: flipped(90) }],
      ["400 IncompleteBody", { chunks, tamper: (sent) => sent.subarray(0, -86) }],
      ["400 IncompleteBody", { chunks, headers: { "x-amz-decoded-content-length": String(length + 1) } }],
      [
        "403 SignatureDoesNotMatch",
        { chunks: { ...chunks, trailer }, tamper: (sent) => flipped(sent.length - 6)(sent) },
      ],
      ["400 MalformedTrailerError", framed("0\r\n\r\n")],
    ];
    for (const [outcome, call] of refused)
      expect(await outcomeOf("PUT", "/bucket/key", { body, ...call })).toBe(outcome);
    await expectUnchanged();
    const accepted: S3Call[] = [
      { headers: { "transfer-encoding": "chunked", "content-md5": hash("md5", body, "base64") } },
      { chunks },
      { chunks: { ...chunks, trailer } },
      framed(`0\r\n${trailer}\n\r\n\r\n`),
      { chunks, headers: announced(crc32Of(body)) },
    ];
    for (const [position, call] of accepted.entries()) {
      const target = `/bucket/${length}-${position}`;
      expect((await s3.send("PUT", target, { body, ...call })).headers.etag).toBe(`"${hash("md5", body)}"`);
      expect((await s3.send("GET", target)).bytes.equals(body)).toBe(true);
    }
  },
);

test("only a signature gives access, and only as much as its key has", async () => {
  const withSession = await s3.sendUnsigned("GET", "/bucket/key", { headers: { ...http.bearer } });
  expect(withSession.outcome).toBe("403 AccessDenied");
  expect(withSession.all("RequestId")).toEqual([withSession.headers["x-amz-request-id"]]);
  const guessed = new S3Client(s3.origin, { ...s3.key, secretAccessKey: "guess" });
  expect((await guessed.send("DELETE", "/bucket/key")).outcome).toBe("403 SignatureDoesNotMatch");
  const unknown = new S3Client(s3.origin, { ...s3.key, accessKeyId: "NOBODY" });
  expect((await unknown.send("GET", "/")).outcome).toBe("403 InvalidAccessKeyId");
  const reader = await connectS3(http, s3.origin, { name: "reader", isReadOnly: true });
  expect((await reader.send("GET", "/bucket/key")).outcome).toBe("200");
  expect((await reader.send("DELETE", "/bucket/key")).outcome).toBe("403 AccessDenied");
  expect((await reader.send("PUT", "/bucket/key")).outcome).toBe("403 AccessDenied");
  await expectUnchanged();
});

test("a presigned upload ignores the checksum of an empty body, and cannot be turned into a copy", async () => {
  const target = s3.presign("PUT", "/bucket/presigned?x-amz-checksum-crc32=AAAAAA%3D%3D&x-amz-meta-by=link");
  const asCopy = await s3.sendUnsigned("PUT", target, { headers: { "x-amz-copy-source": "bucket/key" } });
  expect(asCopy.outcome).toBe("403 AccessDenied");
  expect((await s3.sendUnsigned("PUT", target, { body: "sent" })).outcome).toBe("200");
  const read = await s3.sendUnsigned("GET", s3.presign("GET", "/bucket/presigned?X-Amz-Checksum-Mode=ENABLED"));
  expect(read.headers).toMatchObject({ "x-amz-meta-by": "link", "x-amz-checksum-crc32": crc32Of("sent") });
});

test("the host selects the bucket, even behind a proxy, and a signature is valid only for that bucket", async () => {
  const host = "bucket.localhost:9000";
  const through = async (unsignedHeaders: Record<string, string>) =>
    outcomeOf("GET", "/key", { headers: { host }, unsignedHeaders });
  expect(await through({})).toBe("200");
  expect(await through({ host: "127.0.0.1", "x-forwarded-host": host })).toBe("200");
  expect(await through({ host: "bucket.localhost", "x-forwarded-port": "9000" })).toBe("200");
  expect(await through({ "x-forwarded-host": "other.localhost:9000" })).toBe("403 SignatureDoesNotMatch");
});

test("the body is requested only after the signature has been verified", async () => {
  const { host, port } = new URL(s3.origin);
  const head = (target: string) =>
    `PUT ${target} HTTP/1.1\r\nHost: ${host}\r\nExpect: 100-continue\r\nContent-Length: 1\r\nConnection: close\r\n\r\n`;
  expect(await sendRaw(Number(port), head("/bucket/asked"), "x")).toMatch(/^HTTP\/1.1 403/);
  const answer = await sendRaw(Number(port), head(s3.presign("PUT", "/bucket/asked")), "x");
  expect(answer).toMatch(/^HTTP\/1.1 100 Continue\r\n\r\nHTTP\/1.1 200/);
});

test.each(["S3", "WebDAV", "HTTP"])("%s stores nothing if its secret is ended before the body ends", async (name) => {
  const { gateway, caller, scope } = http;
  const limits = { name, isReadOnly: false, folderId: 0n, lifetimeMs: 0n };
  const isS3 = name === "S3";
  const address = isS3
    ? s3.origin + (await connectS3(http, s3.origin, limits)).presign("PUT", "/bucket/key")
    : http.origin + (name === "WebDAV" ? "/dav/bucket/key" : `/api/v1/files?parent=${caller.rootEntryId}&name=late`);
  const headers = isS3 ? {} : { authorization: `Bearer ${await gateway.appPasswords.create(caller, limits, scope())}` };
  const sent = request(address, {
    method: "PUT",
    headers: { ...headers, expect: "100-continue", "content-length": 1 },
  });
  await once(sent, "continue");
  const own = (await gateway.appPasswords.list(caller, scope())).find((one) => one.appPassword.name === name);
  await gateway.appPasswords.end(caller, { appPasswordId: own?.appPasswordId ?? "" }, scope());
  const [answer] = (await once(sent.end("x"), "response")) as [IncomingMessage];
  expect(answer.resume().statusCode).toBe(isS3 ? 403 : 401);
  await expectUnchanged();
});

test("an SDK's retry gets the first result from any gateway, but an identical request without its id runs again", async () => {
  const second = new S3Client(await http.serveS3({ isSecond: true }), s3.key);
  const call = (id: string) => ({ body: "lock", headers: { "if-none-match": "*", "amz-sdk-invocation-id": id } });
  expect(await outcomeOf("PUT", "/bucket/lock", call("one"))).toBe("200");
  expect((await second.send("PUT", "/bucket/lock", call("one"))).outcome).toBe("200");
  expect(await outcomeOf("PUT", "/bucket/lock", call("two"))).toBe("412 PreconditionFailed");
  const atMs = Date.now();
  for (const method of ["PUT", "DELETE", "PUT"]) await s3.send(method, "/bucket/again", { atMs });
  expect(await outcomeOf("HEAD", "/bucket/again")).toBe("200");
});

test("XML that is broken, declares entities or differs from its signature changes nothing", async () => {
  const body = "<Delete><Object><Key>kex</Key></Object></Delete>";
  const remove = (call: S3Call) => outcomeOf("POST", "/bucket?delete", call);
  expect(await remove({ body, tamper: () => Buffer.from(body.replace("kex", "key")) })).toMatch(/SHA256Mismatch/);
  expect(await remove({ body: body.replace("kex", "key").slice(0, -1) })).toBe("400 MalformedXML");
  expect(await remove({ body: `<!DOCTYPE Delete []>${body.replace("kex", "key")}` })).toBe("400 MalformedXML");
  await expectUnchanged();
});

/** Posts a form whose policy allows keys below "forms/" and files of 2 to 300,000 bytes. */
function post(file: string, changes: Record<string, string>, { isV2 = false, cutBytes = 0, lifetimeMs = 60_000 } = {}) {
  const signer = s3.signerAt();
  const ofV4 = {
    "x-amz-algorithm": "AWS4-HMAC-SHA256",
    "x-amz-credential": signer.credential,
    "x-amz-date": signer.time,
  };
  const conditions = [
    { bucket: "bucket" },
    ["starts-with", "$key", "forms/"],
    ["starts-with", "$success_action_redirect", ""],
    ["content-length-range", 2, 300_000],
    ...Object.entries(isV2 ? {} : ofV4).map(([name, value]) => ({ [name]: value })),
  ];
  const policy = btoa(JSON.stringify({ expiration: new Date(Date.now() + lifetimeMs), conditions }));
  const signature = createHmac("sha1", s3.key.secretAccessKey).update(policy).digest("base64");
  const signed = isV2
    ? { AWSAccessKeyId: s3.key.accessKeyId, signature }
    : { ...ofV4, "x-amz-signature": signer.sign(policy) };
  const parts = Object.entries({ key: "forms/${filename}", policy, ...signed, ...changes, file, submit: "Send" }).map(
    ([name, value]) => `--edge\r\nContent-Disposition: form-data; name="${name}"; filename="a.txt"\r\n\r\n${value}\r\n`,
  );
  const body = `${parts.join("")}--edge--\r\n`;
  const headers = { "content-type": "multipart/form-data; boundary=edge" };
  return s3.sendUnsigned("POST", "/bucket", { headers, body: body.slice(0, body.length - cutBytes) });
}

test("a form stores what its policy allows, and nothing else", async () => {
  const long = "line\r\n--edg".repeat(20_000);
  const refused = [
    await post("abc", { key: "key" }),
    await post("abc", { "x-amz-meta-more": "1" }),
    await post("abc", {}, { lifetimeMs: -60_000 }),
    await post(long, { "x-amz-signature": "0" }),
    await post("abc", { signature: "0" }, { isV2: true }),
    await post("a", {}),
    await post(long + long, {}),
    await post(long, {}, { cutBytes: 1000 }),
    await post("abc", { "x-ignore-this": long }),
  ];
  expect(refused.map(({ outcome }) => outcome)).toEqual([
    ...Array<string>(3).fill("403 AccessDenied"),
    ...Array<string>(2).fill("403 SignatureDoesNotMatch"),
    ...["EntityTooSmall", "EntityTooLarge", "InvalidArgument", "EntityTooLarge"].map((code) => `400 ${code}`),
  ]);
  expect((await s3.send("GET", "/bucket?prefix=forms")).all("Key")).toEqual([]);
  expect((await post(long, {})).status).toBe(204);
  expect((await s3.send("GET", "/bucket/forms/a.txt")).text).toBe(long);
  const redirected = await post("abc", { success_action_redirect: "https://example.org/?a=1" }, { isV2: true });
  expect(redirected.headers.location).toMatch(/^https:\/\/example.org\/\?a=1&bucket=bucket&key=forms%2Fa.txt&etag=%22/);
});

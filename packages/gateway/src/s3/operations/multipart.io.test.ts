import { hash } from "node:crypto";
import { crc32 } from "node:zlib";
import { afterAll, beforeAll, expect, test } from "vitest";
import { startHttpGateway, type HttpGateway } from "../../testing/http-gateway.ts";
import { connectS3, type S3Call, type S3Client } from "../../testing/s3-client.ts";

let http: HttpGateway;
let s3: S3Client;

beforeAll(async () => {
  http = await startHttpGateway();
  s3 = await connectS3(http, await http.serveS3());
  await s3.send("PUT", "/bucket");
});
afterAll(() => http.stop());

type Headers = NonNullable<S3Call["headers"]>;

const crc32Of = (data: string | Uint8Array) =>
  Buffer.from(crc32(data).toString(16).padStart(8, "0"), "hex").toString("base64");

async function begin(key: string, ofObject: Headers = {}) {
  const [uploadId = ""] = (await s3.send("POST", `/bucket/${key}?uploads`, { headers: ofObject })).all("UploadId");
  const target = `/bucket/${key}?uploadId=${uploadId}`;
  const complete = (parts: readonly (readonly [number, string])[], headers: Headers = {}) => {
    const xml = parts.map(([number, etag]) => `<Part><PartNumber>${number}</PartNumber><ETag>${etag}</ETag></Part>`);
    return s3.send("POST", target, {
      headers,
      body: `<CompleteMultipartUpload>${xml.join("")}</CompleteMultipartUpload>`,
    });
  };
  const send = (number: number, call: S3Call) => s3.send("PUT", `${target}&partNumber=${number}`, call);
  return { uploadId, target, complete, send };
}

test("parts form an object with S3's ETag and checksum, and a refused request leaves the upload unchanged", async () => {
  const ofObject = { "x-amz-checksum-algorithm": "CRC32", "x-amz-checksum-type": "FULL_OBJECT", "x-amz-meta-a": "b" };
  const { target, send, complete } = await begin("whole", ofObject);
  const large = Buffer.alloc(5 * 2 ** 20, "holdfast");
  const [ofLarge, ofEnd] = [hash("md5", large), hash("md5", "end")];
  for (const [number, body] of [
    [7, "end"],
    [3, large],
    [9, "end"],
  ] as const)
    await send(number, { body });
  expect((await send(7, { body: "bad", headers: { "x-amz-checksum-crc32": crc32Of("end") } })).outcome).toBe(
    "400 BadDigest",
  );
  expect((await send(10_001, { body: "end" })).outcome).toBe("400 InvalidArgument");
  const page = await s3.send("GET", `${target}&part-number-marker=3&max-parts=1`);
  expect(["PartNumber", "ChecksumCRC32", "IsTruncated"].map((name) => page.all(name))).toEqual([
    ["7"],
    [crc32Of("end")],
    ["true"],
  ]);
  const parts = [
    [3, `&quot;${ofLarge}&quot;`],
    [7, ofEnd],
  ] as const;
  const mistakes = [
    await complete([]),
    await complete(parts.toReversed()),
    await complete([[3, ofEnd]]),
    await complete([...parts, [9, ofEnd]]),
    await complete(parts, { "x-amz-mp-object-size": "3" }),
    await complete(parts, { "x-amz-checksum-crc32": crc32Of("end") }),
  ];
  expect(mistakes.flatMap((one) => one.all("Code"))).toEqual([
    "MalformedXML",
    "InvalidPartOrder",
    "InvalidPart",
    "EntityTooSmall",
    "InvalidRequest",
    "BadDigest",
  ]);
  const done = await complete(parts);
  expect(done.all("ChecksumCRC32")).toEqual([crc32Of(Buffer.concat([large, Buffer.from("end")]))]);
  expect((await complete(parts)).text).toBe(done.text);
  const second = await s3.send("GET", "/bucket/whole?partNumber=2");
  const etag = `"${hash("md5", Buffer.from(ofLarge + ofEnd, "hex"))}-2"`;
  expect([second.text, second.headers]).toMatchObject([
    "end",
    { etag, "x-amz-meta-a": "b", "x-amz-mp-parts-count": "2" },
  ]);
});

test("a part is copied from a range, under the conditions of its source", async () => {
  await s3.send("PUT", "/bucket/digits", { body: "0123456789" });
  const { send, complete } = await begin("copy", { "x-amz-checksum-algorithm": "SHA1" });
  const copy = (range: string, more: Headers = {}) =>
    send(1, { headers: { "x-amz-copy-source": "bucket/digits", "x-amz-copy-source-range": range, ...more } });
  expect((await copy("bytes=2-10")).outcome).toBe("416 InvalidRange");
  expect((await copy("bytes=2-")).outcome).toBe("400 InvalidArgument");
  expect((await copy("bytes=2-4", { "x-amz-copy-source-if-none-match": "*" })).outcome).toBe("412 PreconditionFailed");
  const done = await complete([[1, (await copy("bytes=2-4")).all("ETag").join()]]);
  expect(done.all("ChecksumSHA1")).toEqual([`${hash("sha1", hash("sha1", "234", "buffer"), "base64")}-1`]);
  expect((await s3.send("GET", "/bucket/copy")).text).toBe("234");
});

test("uploads are listed by key, and paging continues after an aborted upload", async () => {
  const ids = new Map<string, string>();
  for (const key of ["l/c", "l/b/1", "l/a", "l/b/2", "l/a", "m"])
    ids.set((await begin(key, { "x-amz-checksum-algorithm": "CRC32" })).uploadId, key);
  const listed: string[] = [];
  for (let markers = "", isTruncated = true; isTruncated;) {
    const page = await s3.send("GET", `/bucket?uploads&prefix=l/&delimiter=/&max-uploads=1${markers}`);
    listed.push(...page.all("Key"), ...page.all("Prefix").slice(1));
    for (const id of page.all("UploadId"))
      expect((await s3.send("DELETE", `/bucket/${ids.get(id)}?uploadId=${id}`)).status).toBe(204);
    markers = `&key-marker=${page.all("NextKeyMarker")[0]}&upload-id-marker=${page.all("NextUploadIdMarker")[0]}`;
    isTruncated = page.all("IsTruncated")[0] === "true";
  }
  expect(listed).toEqual(["l/a", "l/a", "l/b/", "l/c"]);
});

import { hash } from "node:crypto";
import { afterAll, beforeAll, expect, test } from "vitest";
import { once } from "../fs/limits/incoming-bytes.ts";
import { startHttpGateway, type HttpGateway } from "../testing/http-gateway.ts";
import { connectS3, type S3Client } from "../testing/s3-client.ts";

let http: HttpGateway;
let s3: S3Client;

beforeAll(async () => {
  http = await startHttpGateway();
  s3 = await connectS3(http, await http.serveS3(), { mayLockObjects: true });
  await s3.send("PUT", "/bucket");
  await s3.send("PUT", "/bucket/digits", { body: "0123456789", headers: { "x-amz-sdk-checksum-algorithm": "SHA1" } });
});
afterAll(() => http.stop());

const outcomeOf = async (...call: Parameters<S3Client["send"]>) => (await s3.send(...call)).outcome;
const files = () => http.gateway.files(http.caller, http.scope());
const etag = `"${hash("md5", "0123456789")}"`;

test("buckets are the top folders, whatever their names", async () => {
  await files().mkdir({ parent: { path: "/" }, name: "Photos" });
  expect(await outcomeOf("PUT", "/Videos")).toBe("400 InvalidBucketName");
  for (const target of ["/Photos", "/new/", "/new"]) expect(await outcomeOf("PUT", target)).toBe("200");
  const first = await s3.send("GET", "/?max-buckets=2");
  const rest = await s3.send("GET", `/?continuation-token=${first.all("ContinuationToken")[0]}`);
  expect([first.all("Name"), rest.all("Name")]).toEqual([["Photos", "bucket"], ["new"]]);
  expect(await outcomeOf("DELETE", "/bucket")).toBe("409 BucketNotEmpty");
  expect(await outcomeOf("DELETE", "/new")).toBe("204");
  expect(await outcomeOf("GET", "/new?location")).toBe("404 NoSuchBucket");
  expect(await outcomeOf("GET", "/bucket/new")).toBe("404 NoSuchKey");
});

test("listings come in pages, with keys escaped or encoded", async () => {
  for (const key of ["l/a%20%26%2B", "l/b/1", "l/b/2", "l/c"]) await s3.send("PUT", `/bucket/${key}`);
  const list = (query: string) => s3.send("GET", `/bucket?prefix=l/&delimiter=/&max-keys=2&${query}`);
  const first = await list("list-type=2");
  expect([first.all("Key"), first.all("Prefix"), first.all("KeyCount")]).toEqual([
    ["l/a &amp;+"],
    ["l/", "l/b/"],
    ["2"],
  ]);
  const rest = await list(`list-type=2&start-after=l/d&continuation-token=${first.all("NextContinuationToken")[0]}`);
  expect([rest.all("Key"), rest.all("IsTruncated")]).toEqual([["l/c"], ["false"]]);
  const old = await list("encoding-type=url");
  expect([old.all("Key"), old.all("NextMarker")]).toEqual([["l/a%20%26%2B"], ["l/b/"]]);
  expect((await list("marker=l/b/")).all("Key")).toEqual(["l/c"]);
  expect((await list("versions&key-marker=l/b/")).all("VersionId")).toEqual(["null"]);
});

test("reads support ranges and conditions, and only a whole object has a checksum", async () => {
  const get = (headers: Record<string, string>) =>
    s3.send("GET", "/bucket/digits", { headers: { "x-amz-checksum-mode": "ENABLED", ...headers } });
  const whole = await get({});
  expect(whole.headers).toMatchObject({ etag, "x-amz-checksum-sha1": hash("sha1", "0123456789", "base64") });
  const all = await get({ range: "bytes=0-" });
  expect([all.status, all.headers["content-range"], all.headers["x-amz-checksum-sha1"]]).toEqual([
    206,
    "bytes 0-9/10",
    undefined,
  ]);
  expect((await get({ range: "bytes=-3" })).text).toBe("789");
  const time = whole.headers["last-modified"] ?? "";
  const past = "Sat, 01 Jan 2000 00:00:00 GMT";
  for (const [status, headers] of [
    [416, { range: "bytes=10-" }],
    [200, { range: "bytes=1-", "if-range": '"other"' }],
    [412, { "if-match": '"other"' }],
    [412, { "if-unmodified-since": past }],
    [200, { "if-match": etag.slice(1, -1), "if-unmodified-since": past }],
    [304, { "if-none-match": etag }],
    [304, { "if-modified-since": time }],
    [200, { "if-none-match": "other", "if-modified-since": time }],
  ] as const)
    expect([headers, (await get(headers)).status]).toEqual([headers, status]);
  const asked = { headers: { "x-amz-object-attributes": "ObjectSize,Checksum" } };
  const attributes = await s3.send("GET", "/bucket/digits?attributes", asked);
  expect(["ObjectSize", "ChecksumType", "ETag"].map((name) => attributes.all(name))).toEqual([
    ["10"],
    ["FULL_OBJECT"],
    [],
  ]);
});

test("headers and tags are kept byte for byte, and a copy keeps or replaces them", async () => {
  const bytes = Buffer.from("Grüße  €").toString("latin1");
  const kept = { "content-type": "text/x-a", "content-encoding": "gzip", "x-amz-meta-word": bytes };
  const headers = { ...kept, "content-encoding": "aws-chunked, gzip", "x-amz-tagging": "b=2&a" };
  await s3.send("PUT", "/bucket/kept", { body: "x", headers });
  const copy = (key: string, more = {}) =>
    outcomeOf("PUT", `/bucket/${key}`, { headers: { "x-amz-copy-source": "/bucket/k%65pt", ...more } });
  expect(await copy("copy", { "x-amz-copy-source-if-match": "other" })).toBe("412 PreconditionFailed");
  expect([await copy("copy"), await copy("kept")]).toEqual(["200", "400 InvalidRequest"]);
  const read = await s3.send("GET", `/bucket/copy?response-content-disposition=${encodeURIComponent("Grüße  €")}`);
  expect(read.headers).toMatchObject({ ...kept, "x-amz-tagging-count": "2", "content-disposition": bytes });
  await copy("kept", { "x-amz-metadata-directive": "REPLACE", "x-amz-meta-new": "1" });
  const { headers: replaced } = await s3.send("HEAD", "/bucket/kept");
  expect([replaced["x-amz-meta-new"], replaced["x-amz-meta-word"]]).toEqual(["1", undefined]);
  expect((await s3.send("GET", "/bucket/kept?tagging")).all("Key")).toEqual(["a", "b"]);
});

test("in the source of a copy, + means a space if that object exists, and otherwise a plus sign", async () => {
  for (const body of ["a b", "a+b", "c+d"]) await s3.send("PUT", `/bucket/${encodeURIComponent(body)}`, { body });
  const copied = async (source: string) => {
    await s3.send("PUT", "/bucket/sum", { headers: { "x-amz-copy-source": source } });
    return (await s3.send("GET", "/bucket/sum")).text;
  };
  expect([await copied("bucket%2Fa+b"), await copied("bucket/a%2Bb")]).toEqual(["a b", "a+b"]);
  expect(await copied("bucket/c+d")).toBe("c+d");
});

test("a copy gets the requested checksum, even if an object is copied onto itself", async () => {
  const body = Buffer.alloc(100_000, "abc");
  const [uploadId] = (
    await s3.send("POST", "/bucket/summed?uploads", { headers: { "x-amz-checksum-algorithm": "SHA1" } })
  ).all("UploadId");
  await s3.send("PUT", `/bucket/summed?uploadId=${uploadId}&partNumber=1`, { body });
  const part = `<Part><PartNumber>1</PartNumber><ETag>${hash("md5", body)}</ETag></Part>`;
  await s3.send("POST", `/bucket/summed?uploadId=${uploadId}`, {
    body: `<CompleteMultipartUpload>${part}</CompleteMultipartUpload>`,
  });
  const copy = (key: string, algorithm: string, more = {}) =>
    s3.send("PUT", `/bucket/${key}`, {
      headers: { "x-amz-copy-source": "bucket/summed", "x-amz-checksum-algorithm": algorithm, ...more },
    });
  expect((await copy("resummed", "SHA256", { "x-amz-copy-source-if-match": "other" })).status).toBe(412);
  const headers = { "x-amz-checksum-mode": "ENABLED" };
  for (const [key, algorithm] of [
    ["resummed", "SHA256"],
    ["resummed", "SHA1"],
    ["summed", "SHA512"],
  ] as const) {
    const [name, value] = [`x-amz-checksum-${algorithm.toLowerCase()}`, hash(algorithm, body, "base64")];
    expect((await copy(key, algorithm)).all(`Checksum${algorithm}`)).toEqual([value]);
    const read = await s3.send("GET", `/bucket/${key}`, { headers });
    expect(read.headers).toMatchObject({ [name]: value, "x-amz-checksum-type": "FULL_OBJECT" });
    expect(read.bytes.equals(body)).toBe(true);
    expect((await s3.send("HEAD", `/bucket/${key}?partNumber=1`, { headers })).headers[name]).toBeUndefined();
  }
});

test("tagging responses state the version, and delete markers and folders cannot be locked", async () => {
  await s3.send("PUT", "/marked", { headers: { "x-amz-bucket-object-lock-enabled": "true" } });
  const versionOf = async (...call: Parameters<S3Client["send"]>) =>
    (await s3.send(...call)).headers["x-amz-version-id"];
  const tags = { body: "<Tagging><TagSet/></Tagging>" };
  const versionId = await versionOf("PUT", "/marked/key");
  expect([
    await versionOf("PUT", "/marked/key?tagging", tags),
    await versionOf("DELETE", "/marked/key?tagging"),
  ]).toEqual([versionId, versionId]);
  const marker = `key?versionId=${String(await versionOf("DELETE", "/marked/key"))}`;
  const hold = { body: "<LegalHold><Status>ON</Status></LegalHold>" };
  expect([
    await outcomeOf("PUT", `/marked/${marker}&tagging`, tags),
    await outcomeOf("PUT", `/marked/${marker}&legal-hold`, hold),
    await outcomeOf("PUT", "/marked/copy", { headers: { "x-amz-copy-source": `marked/${marker}` } }),
    await outcomeOf("PUT", "/marked/folder/", { headers: { "x-amz-object-lock-legal-hold": "ON" } }),
    await outcomeOf("HEAD", "/marked/folder/"),
  ]).toEqual(["405 MethodNotAllowed", "405 MethodNotAllowed", "400 InvalidRequest", "400 InvalidArgument", "404"]);
});

test.each(["/bucket", "/bucket/digits"])("tags of %s", async (target) => {
  const put = (...keys: string[]) => {
    const tags = keys.map((key) => `<Tag><Key>${key}</Key><Value>007</Value></Tag>`).join("\n  ");
    return outcomeOf("PUT", `${target}?tagging`, { body: `<Tagging><TagSet>${tags}</TagSet></Tagging>` });
  };
  await put(" a");
  expect(await put("b", "b")).toBe("400 InvalidTag");
  expect((await s3.send("GET", `${target}?tagging`)).all("Tag")).toEqual(["<Key> a</Key><Value>007</Value>"]);
  await s3.send("DELETE", `${target}?tagging`);
  expect((await s3.send("GET", `${target}?tagging`)).all("Tag")).toEqual([]);
});

test("modification times are the same in S3 and in the web app", async () => {
  const timeInDrive = async () => (await files().stat({ path: "/bucket/dated" })).entry.modifiedAtMs;
  await s3.send("PUT", "/bucket/dated", { body: "x", headers: { "x-amz-meta-mtime": "1500000000.123456789" } });
  expect(await timeInDrive()).toBe(1_500_000_000_123n);
  const touch = { "x-amz-copy-source": "bucket/dated", "x-amz-metadata-directive": "REPLACE" };
  await s3.send("PUT", "/bucket/dated", { headers: { ...touch, "x-amz-meta-mtime": "1600000000" } });
  expect(await timeInDrive()).toBe(1_600_000_000_000n);
  const source = once(Buffer.from("x"));
  await files().write({ parent: { path: "/bucket" }, name: "a.png" }, { source, modifiedAtMs: 1_400_000_000_500n });
  const { headers } = await s3.send("HEAD", "/bucket/a.png");
  expect(headers).toMatchObject({ "x-amz-meta-mtime": "1400000000.5", "content-type": "image/png" });
});

test("the conditions of a deletion are checked separately for each object", async () => {
  for (const key of ["d/1", "d/2", "d/3%20"]) await s3.send("PUT", `/bucket/${key}`, { body: "x" });
  expect(await outcomeOf("DELETE", "/bucket/d/1", { headers: { "x-amz-if-match-size": "2" } })).toMatch(/^412/);
  const objects = ["d/1</Key><ETag>other</ETag>", "d/2</Key><VersionId>999999</VersionId>", "d/3 </Key>", "d/4</Key>"];
  const body = `<Delete><Quiet>true</Quiet>${objects.map((one) => `<Object><Key>${one}</Object>`).join("")}</Delete>`;
  const answer = await s3.send("POST", "/bucket?delete", { body });
  expect([answer.all("Key"), answer.all("Code")]).toEqual([["d/1"], ["PreconditionFailed"]]);
  expect((await s3.send("GET", "/bucket?prefix=d/")).all("Key")).toEqual(["d/1", "d/2"]);
});

test("an HTML page that is served through S3 is sandboxed", async () => {
  const policyAs = async (type: string) => {
    const { headers } = await s3.send("GET", `/bucket/digits?response-content-type=${encodeURIComponent(type)}`);
    expect(headers["x-content-type-options"]).toBe("nosniff");
    return headers["content-security-policy"];
  };
  for (const type of ["text/html", "image/svg+xml", "video/x+xml", "application/pdf, text/html"])
    expect(await policyAs(type)).toMatch(/^sandbox;/);
  expect(await policyAs("application/pdf")).toBeUndefined();
});

test("a bucket's CORS rules apply to presigned preflights, and decide which origins may read a response", async () => {
  const rule = "<AllowedOrigin>https://*.example.org</AllowedOrigin><AllowedMethod>GET</AllowedMethod>";
  await s3.send("PUT", "/bucket?cors", { body: `<CORSConfiguration><CORSRule>${rule}</CORSRule></CORSConfiguration>` });
  expect((await s3.send("GET", "/bucket?cors")).all("CORSRule")).toEqual([rule]);
  const [friend, stranger] = ["https://app.example.org", "https://app.example.org.example.com"];
  const presigned = s3.presign("GET", "/bucket/digits");
  const ask = async (target: string, origin: string, more = {}) => {
    const headers = { origin, "access-control-request-method": "GET", ...more };
    return (await s3.sendUnsigned("OPTIONS", target, { headers })).status;
  };
  expect([await ask(presigned, friend), await ask(presigned, stranger)]).toEqual([200, 403]);
  expect(await ask(presigned, friend, { "access-control-request-method": "PUT" })).toBe(403);
  expect(await ask(presigned, friend, { "access-control-request-headers": "range" })).toBe(403);
  expect(await ask("/bucket/digits?tagging", stranger, { "access-control-request-headers": "authorization" })).toBe(
    200,
  );
  const allowed = async (origin: string, target = "/bucket/digits") =>
    (await s3.send("GET", target, { headers: { origin } })).headers["access-control-allow-origin"];
  expect([await allowed(friend), await allowed(friend, "/bucket/no"), await allowed(stranger)]).toEqual([
    friend,
    friend,
    undefined,
  ]);
  await s3.send("DELETE", "/bucket?cors");
  expect(await ask(presigned, friend)).toBe(403);
});

test("a locked version outlasts a delete marker and a deletion, until its owner bypasses governance mode", async () => {
  const retention = {
    "x-amz-object-lock-mode": "GOVERNANCE",
    "x-amz-object-lock-retain-until-date": new Date(Date.now() + 86_400_000).toISOString(),
  };
  const ordinary = await connectS3(http, s3.origin, { name: "ordinary" });
  await ordinary.send("PUT", "/existing");
  const enabling = (root: string, element: string) => ({ body: `<${root}><${element}>Enabled</${element}></${root}>` });
  await ordinary.send("PUT", "/existing?versioning", enabling("VersioningConfiguration", "Status"));
  const configuration = enabling("ObjectLockConfiguration", "ObjectLockEnabled");
  const refused = await ordinary.send("PUT", "/existing?object-lock", configuration);
  expect([refused.status, refused.text]).toEqual([403, expect.stringContaining("--allow-object-lock")]);
  expect(await outcomeOf("PUT", "/bucket/unlocked", { headers: retention })).toBe("400 InvalidRequest");
  await s3.send("PUT", "/locked", { headers: { "x-amz-bucket-object-lock-enabled": "true" } });
  await s3.send("PUT", "/locked/in/key", { body: "kept", headers: retention });
  await s3.send("DELETE", "/locked/in/key");
  const [marker, version] = (await s3.send("GET", "/locked?versions"))
    .all("VersionId")
    .map((id) => `/locked/in/key?versionId=${id}`);
  const outcomes = async (method: string, ...targets: readonly (string | undefined)[]) =>
    Promise.all(targets.map((target = "") => outcomeOf(method, target)));
  expect(await outcomes("GET", "/locked/in/key", marker, version, "/locked/in/key?versionId=1")).toEqual([
    "404 NoSuchKey",
    "405 MethodNotAllowed",
    "200",
    "404 NoSuchVersion",
  ]);
  expect(await outcomes("DELETE", version, marker, "/locked")).toEqual([
    "403 AccessDenied",
    "204",
    "409 BucketNotEmpty",
  ]);
  expect((await s3.send("GET", "/locked/in/key?retention")).all("RetainUntilDate")).toEqual([
    retention["x-amz-object-lock-retain-until-date"],
  ]);
  const suspension = "<VersioningConfiguration><Status>Suspended</Status></VersioningConfiguration>";
  expect(await outcomeOf("PUT", "/locked?versioning", { body: suspension })).toBe("409 InvalidBucketState");
  await s3.send("DELETE", version ?? "", { headers: { "x-amz-bypass-governance-retention": "true" } });
  expect(await outcomeOf("DELETE", "/locked")).toBe("204");
});

test("a signed listing has metadata and tags on request, and ends its page after 1 MiB of them", async () => {
  await s3.send("PUT", "/described", { headers: { "x-amz-acl": "public-read" } });
  const headers = { "x-amz-meta-a-b": "\u00c3\u00a4&", "x-amz-meta-a*": "x", "x-amz-tagging": "t=1%262" };
  await s3.send("PUT", "/described/a.jpg", { headers });
  const padding = { headers: [{ name: "x-amz-meta-padding", value: "x".repeat(400_000) }] };
  for (const key of ["b", "c", "d", "e"])
    await files().bucket("described").copy({ bucket: "described", key: "a.jpg" }, key, padding);
  for (const listing of ["/described?list-type=2", "/described?versions"]) {
    const page = await s3.send("GET", `${listing}&metadata=true`);
    expect(["UserMetadata", "UserTags", "IsTruncated"].map((name) => page.all(name)[0])).toEqual([
      "<content-type>image/jpeg</content-type><X-Amz-Meta-A-B>ä&amp;</X-Amz-Meta-A-B>",
      "t=1%262",
      "true",
    ]);
    expect((await s3.send("GET", listing)).text).not.toContain("User");
  }
  expect((await s3.sendUnsigned("GET", "/described?list-type=2")).status).toBe(200);
  expect((await s3.sendUnsigned("GET", "/described?list-type=2&metadata=true")).status).toBe(403);
});

/** Tests public buckets and objects through HTTP. The rules that decide what is public are tested in the master. */
import { randomBytes } from "node:crypto";
import { LinkAdminService, LinkService } from "@holdfast/proto/sharing/v1/links";
import { afterAll, beforeAll, expect, test } from "vitest";
import { clientOf } from "../../testing/connect-clients.ts";
import { startHttpGateway, type HttpGateway } from "../../testing/http-gateway.ts";
import { connectS3, publicPolicy, type S3Client } from "../../testing/s3-client.ts";

const everyone = "http://acs.amazonaws.com/groups/global/AllUsers";
const publicRead = { "x-amz-acl": "public-read" };
let http: HttpGateway;
let s3: S3Client;

beforeAll(async () => {
  http = await startHttpGateway();
  s3 = await connectS3(http, await http.serveS3());
  await s3.send("PUT", "/acls");
});
afterAll(() => http.stop());

const anonymous = (target: string, headers = {}) => s3.sendUnsigned("GET", target, { headers });
const outcomeOf = async (target: string) => (await anonymous(target)).outcome;
const grantsOf = async (target: string) => (await s3.send("GET", `${target}?acl`)).all("Permission");
const aclDocument = (grantee: string, permission: string) =>
  `<AccessControlPolicy><AccessControlList><Grant><Grantee>${grantee}</Grantee><Permission>${permission}</Permission></Grant></AccessControlList></AccessControlPolicy>`;

async function publicBucket(bucket: string, prefix = ""): Promise<void> {
  await s3.send("PUT", `/${bucket}`);
  expect((await s3.send("PUT", `/${bucket}?policy`, { body: publicPolicy(bucket, prefix) })).outcome).toBe("204");
}

test("a private bucket gives true answers about its ACL and its policy", async () => {
  await s3.send("PUT", "/private");
  await s3.send("PUT", "/private/a");
  expect([await grantsOf("/private"), await grantsOf("/private/a")]).toEqual([["FULL_CONTROL"], ["FULL_CONTROL"]]);
  expect((await s3.send("GET", "/private?policy")).outcome).toBe("404 NoSuchBucketPolicy");
  expect((await s3.send("GET", "/private?policyStatus")).all("IsPublic")).toEqual(["false"]);
  expect((await s3.send("DELETE", "/private?policy")).outcome).toBe("204");
  for (const target of ["/private?acl", "/private/a?acl"]) {
    const { text } = await s3.send("GET", target);
    expect((await s3.send("PUT", target, { body: text })).outcome).toBe("200");
    expect((await s3.send("PUT", target, { headers: { "x-amz-acl": "private" } })).outcome).toBe("200");
  }
});

const waysToPublish: Record<string, (target: string) => Promise<unknown>> = {
  put: (target) => s3.send("PUT", target, { headers: publicRead, body: "content" }),
  large: (target) => s3.send("PUT", target, { headers: publicRead, body: randomBytes(1_100_000) }),
  grant: (target) => s3.send("PUT", target, { headers: { "x-amz-grant-read": `uri="${everyone}"` } }),
  form: () => s3.postForm("acls", { key: "form", acl: "public-read" }),
  async copy(target) {
    await s3.send("PUT", "/acls/source", { body: "content" });
    await s3.send("PUT", target, { headers: { ...publicRead, "x-amz-copy-source": "/acls/source" } });
  },
  async multipart(target) {
    const [uploadId] = (await s3.send("POST", `${target}?uploads`, { headers: publicRead })).all("UploadId");
    const { headers } = await s3.send("PUT", `${target}?uploadId=${uploadId}&partNumber=1`, { body: "content" });
    const part = `<Part><PartNumber>1</PartNumber><ETag>${headers.etag}</ETag></Part>`;
    const body = `<CompleteMultipartUpload>${part}</CompleteMultipartUpload>`;
    await s3.send("POST", `${target}?uploadId=${uploadId}`, { body });
  },
  async document(target) {
    await s3.send("PUT", target, { body: "content" });
    await s3.send("PUT", `${target}?acl`, { body: aclDocument(`<URI>${everyone}</URI>`, "READ") });
  },
};

test.for(Object.entries(waysToPublish))("an object is public by %s until it is overwritten", async ([key, publish]) => {
  const target = `/acls/${key}`;
  await publish(target);
  expect((await anonymous(target)).bytes.equals((await s3.send("GET", target)).bytes)).toBe(true);
  expect(await grantsOf(target)).toEqual(["READ", "FULL_CONTROL"]);
  await s3.send("PUT", "/acls/plain-copy", { headers: { "x-amz-copy-source": target } });
  await s3.send("PUT", target, { body: "content" });
  for (const other of [target, "/acls/plain-copy", "/acls"]) expect(await outcomeOf(other)).toBe("403 AccessDenied");
  expect(await grantsOf(target)).toEqual(["FULL_CONTROL"]);
});

test.for([
  [{ headers: { "x-amz-acl": "public-read-write" } }, "403 AccessDenied"],
  [{ headers: { "x-amz-acl": "authenticated-read" } }, "403 AccessDenied"],
  [{ headers: { "x-amz-acl": "everyone" } }, "400 InvalidArgument"],
  [{ headers: { "x-amz-grant-write": `uri="${everyone}"` } }, "403 AccessDenied"],
  [{ headers: { "x-amz-grant-read": `uri="${everyone}", id="999"` } }, "400 InvalidArgument"],
  [{ body: aclDocument("<EmailAddress>a@example.org</EmailAddress>", "READ") }, "400 UnresolvableGrantByEmailAddress"],
] as const)("the ACL %j is refused with advice", async ([call, outcome]) => {
  const answer = await s3.send("PUT", "/acls?acl", call);
  expect([answer.outcome, await grantsOf("/acls")]).toEqual([outcome, ["FULL_CONTROL"]]);
  expect(answer.text).toContain("share the folder in the web app");
});

test("the ACL of a bucket makes its listing public, but not its objects", async () => {
  await s3.send("PUT", "/listed", { headers: publicRead });
  await s3.send("PUT", "/listed/a");
  const listing = await anonymous("/listed");
  expect([listing.all("Key"), listing.all("Owner")]).toEqual([["a"], []]);
  expect([await outcomeOf("/listed/a"), await outcomeOf("/listed/b")]).toEqual(["403 AccessDenied", "404 NoSuchKey"]);
  await s3.send("PUT", "/listed?acl", { headers: { "x-amz-acl": "private" } });
  expect(await outcomeOf("/listed")).toBe("403 AccessDenied");
});

test("a policy makes one prefix public, without its old versions, tags or version ids", async () => {
  await publicBucket("site", "pub/");
  await s3.send("PUT", "/site?versioning", {
    body: "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>",
  });
  const old = await s3.send("PUT", "/site/pub/a", { body: "old" });
  for (const key of ["pub/a", "pub/deleted", "public"])
    await s3.send("PUT", `/site/${key}`, { body: "new", headers: { "x-amz-tagging": "a=b" } });
  await s3.send("DELETE", "/site/pub/deleted");
  expect((await s3.send("GET", "/site?policy")).text).toBe(publicPolicy("site", "pub/"));
  const { text, headers } = await anonymous("/site/pub/a");
  expect([text, headers["x-amz-version-id"], headers["x-amz-tagging-count"]]).toEqual(["new", undefined, undefined]);
  expect(await outcomeOf(`/site/pub/a?versionId=${String(old.headers["x-amz-version-id"])}`)).toBe("404 NoSuchVersion");
  expect((await anonymous("/site/pub/deleted")).headers["x-amz-delete-marker"]).toBeUndefined();
  expect((await anonymous("/site?list-type=2&prefix=pub/")).all("Key")).toEqual(["pub/a"]);
  for (const target of ["/site/public", "/site", "/site?prefix=pub", "/site?versions&prefix=pub/"])
    expect(await outcomeOf(target), target).toBe("403 AccessDenied");
  await s3.send("DELETE", "/site?policy");
  expect(await outcomeOf("/site/pub/a")).toBe("403 AccessDenied");
});

test("public content cannot run scripts, but other sites can embed it", async () => {
  await publicBucket("web");
  const rule = "<AllowedMethod>GET</AllowedMethod><AllowedOrigin>https://example.org</AllowedOrigin>";
  await s3.send("PUT", "/web?cors", { body: `<CORSConfiguration><CORSRule>${rule}</CORSRule></CORSConfiguration>` });
  for (const type of ["text/html", "image/svg+xml", "video/a+xml", "video/mp4, text/html", "application/pdf;a"]) {
    await s3.send("PUT", "/web/a", { body: "content", headers: { "content-type": type } });
    expect((await anonymous("/web/a")).headers["content-security-policy"], type).toMatch(/^sandbox;/);
  }
  expect(await outcomeOf("/web/a?response-content-type=text/html")).toBe("400 InvalidRequest");
  const part = await anonymous("/web/a", { range: "bytes=1-2", origin: "https://example.org" });
  expect([part.status, part.text]).toEqual([206, "on"]);
  expect(part.headers).toMatchObject({
    "access-control-allow-origin": "https://example.org",
    "cache-control": "no-cache",
    "cross-origin-resource-policy": "cross-origin",
    "x-content-type-options": "nosniff",
  });
  const cached = await anonymous("/web/a", { "if-none-match": part.headers.etag, origin: "https://other.example" });
  expect([cached.status, cached.headers["access-control-allow-origin"]]).toEqual([304, undefined]);
  await s3.send("PUT", "/web/a", { headers: { "cache-control": "max-age=60" } });
  expect((await anonymous("/web/a")).headers).toMatchObject({ "cache-control": "max-age=60" });
  // Another account's key, or a forwarded host, selects another bucket at the same URL.
  const origin = { origin: "https://example.org" };
  const reads = [anonymous("/web/a"), anonymous("/web/a", origin), s3.send("GET", "/web/a"), s3.send("GET", "/web/0")];
  for (const { headers } of await Promise.all(reads))
    expect(headers.vary).toMatch(/^Origin, .*Authorization, X-Forwarded-Host$/);
});

test("a running download stops when its bucket becomes private", async () => {
  await publicBucket("videos");
  await s3.send("PUT", "/videos/a", { body: randomBytes(300_000) });
  const { caller } = await http.gateway.linkVisits.openBucket(
    { bucket: "videos", key: "a", ip: "", client: "" },
    http.scope(),
  );
  const bucket = http.gateway.files(caller ?? expect.unreachable(), http.scope()).bucket("videos");
  const { file } = await bucket.open("a");
  const read = async () => file?.readAtOnce({ offsetBytes: 0, lengthBytes: 10 }, http.scope());
  await read();
  await s3.send("DELETE", "/videos?policy");
  await expect.poll(() => read().then(String, () => "stopped"), { timeout: 5000 }).toBe("stopped");
});

test("owners see what is public with its URL, and administrators find it by that URL", async () => {
  await s3.send("PUT", "/shown");
  await s3.send("PUT", "/shown/a%20b", { headers: publicRead });
  await s3.send("PUT", "/shown/private");
  const { token } = await http.signIn();
  const [links, admin] = [clientOf(http, LinkService, token), clientOf(http, LinkAdminService, token)];
  const stat = async (path: string) => (await http.gateway.files(http.caller, http.scope()).stat({ path })).entry;
  const entries = [await stat("/shown"), await stat("/shown/a b"), await stat("/shown/private")] as const;
  expect(entries.map(({ isPublic }) => isPublic)).toEqual([true, true, undefined]);
  const { entryId } = entries[1];
  const [{ address } = expect.unreachable()] = (await links.listLinks({ entryId })).inheritedLinks;
  expect(address).toBe(`${s3.origin}/shown/a%20b`);
  expect((await admin.listAllLinks({ address })).links).toMatchObject([{ bucket: { name: "shown" }, address: "" }]);
  await links.makeFilePrivate({ entryId });
  expect([await outcomeOf("/shown/a%20b"), (await stat("/shown/a b")).isPublic]).toEqual([
    "403 AccessDenied",
    undefined,
  ]);
});

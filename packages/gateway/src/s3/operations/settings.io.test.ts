/** Tests that every question about a setting gets a true answer, and that no setting is accepted without effect. */
import { afterAll, beforeAll, expect, test } from "vitest";
import { startHttpGateway, type HttpGateway } from "../../testing/http-gateway.ts";
import { connectS3, S3Client } from "../../testing/s3-client.ts";
import { subresources } from "../routing.ts";

let http: HttpGateway;
let s3: S3Client;

beforeAll(async () => {
  http = await startHttpGateway();
  s3 = await connectS3(http, await http.serveS3());
  await s3.send("PUT", "/plain");
  await s3.send("PUT", "/plain/key", { body: "first" });
});
afterAll(() => http.stop());

const outcomeOf = async (...call: Parameters<S3Client["send"]>) => (await s3.send(...call)).outcome;
const xml = (names: string, content = "") =>
  names.split(" ").reduceRight((inner, name) => `<${name}>${inner}</${name}>`, content);

/** Returns the error, or else the document without its declaration and namespace. */
async function read(target: string): Promise<string> {
  const { status, outcome, text } = await s3.send("GET", target);
  return status === 200 ? text.replace(/^<\?.*\n| xmlns="[^"]*"/g, "") : outcome;
}

const noItems = xml("IsTruncated", "false");
/** What Amazon answers for a bucket on which nothing has been configured. */
const answers: Readonly<Record<string, unknown>> = {
  abac: xml("AbacStatus Status", "Disabled"),
  accelerate: xml("AccelerateConfiguration"),
  acl: expect.stringMatching(/^<AccessControlPolicy>.*<Permission>FULL_CONTROL</),
  analytics: xml("ListBucketAnalyticsConfigurationResult", noItems),
  "analytics&id=a": "404 NoSuchConfiguration",
  cors: "404 NoSuchCORSConfiguration",
  "default-storage-class": xml("DefaultStorageClassConfiguration DefaultStorageClass", "STANDARD"),
  encryption: "404 ServerSideEncryptionConfigurationNotFoundError",
  "intelligent-tiering": xml("ListBucketIntelligentTieringConfigurationsOutput", noItems),
  "intelligent-tiering&id=a": "404 NoSuchConfiguration",
  inventory: xml("ListInventoryConfigurationsResult", noItems),
  "inventory&id=a": "404 NoSuchConfiguration",
  lifecycle: "404 NoSuchLifecycleConfiguration",
  location: xml("LocationConstraint"),
  logging: xml("BucketLoggingStatus"),
  metadataConfiguration: "404 MetadataConfigurationNotFound",
  metadataTable: "404 MetadataTableConfigurationNotFound",
  metrics: xml("ListMetricsConfigurationsResult", noItems),
  "metrics&id=a": "404 NoSuchConfiguration",
  notification: xml("NotificationConfiguration"),
  "object-lock": "404 ObjectLockConfigurationNotFoundError",
  ownershipControls: "404 OwnershipControlsNotFoundError",
  policy: "404 NoSuchBucketPolicy",
  policyStatus: xml("PolicyStatus IsPublic", "false"),
  publicAccessBlock: "404 NoSuchPublicAccessBlockConfiguration",
  replication: "404 ReplicationConfigurationNotFoundError",
  requestPayment: xml("RequestPaymentConfiguration Payer", "BucketOwner"),
  tagging: "404 NoSuchTagSet",
  versioning: xml("VersioningConfiguration"),
  website: "404 NoSuchWebsiteConfiguration",
};

/** The subresources that are not settings which can be read from a bucket. */
const otherSubresources = `annotation attributes delete legal-hold metadataAnnotationTable metadataInventoryTable
  metadataJournalTable part partNumber renameObject restore retention select select-type session torrent uploadId uploads
  versionId versions`.split(/\s+/);

test("the table of answers covers every subresource", () => {
  expect([...subresources].filter((name) => !(name in answers) && !otherSubresources.includes(name))).toEqual([]);
});

test.for(Object.entries(answers))("GET ?%s gets a true answer", async ([query, answer]) => {
  expect(await read(`/plain?${query}`)).toEqual(answer);
  expect(await read(`/missing?${query}`)).toBe("404 NoSuchBucket");
});

test.for(
  `analytics&id=a cors encryption intelligent-tiering&id=a inventory&id=a lifecycle metadataConfiguration metadataTable
  metrics&id=a ownershipControls policy publicAccessBlock replication tagging website`.split(/\s+/),
)("DELETE ?%s succeeds although the bucket lacks the setting", async (query) => {
  expect(await outcomeOf("DELETE", `/plain?${query}`)).toBe("204");
  expect(await outcomeOf("DELETE", `/missing?${query}`)).toBe("404 NoSuchBucket");
});

const switches = ["BlockPublicAcls", "IgnorePublicAcls", "BlockPublicPolicy", "RestrictPublicBuckets"];
const block = (...values: readonly unknown[]) =>
  xml("PublicAccessBlockConfiguration", values.map((value, at) => xml(switches[at] ?? "", String(value))).join(""));

test.for([
  ["abac", xml("AbacStatus Status", "Disabled")],
  ["accelerate", xml("AccelerateConfiguration Status", "Suspended")],
  ["logging", xml("BucketLoggingStatus")],
  ["requestPayment", xml("RequestPaymentConfiguration Payer", "BucketOwner")],
  ["ownershipControls", xml("OwnershipControls Rule ObjectOwnership", "BucketOwnerEnforced")],
  ["ownershipControls", xml("OwnershipControls Rule ObjectOwnership", "ObjectWriter")],
  ["publicAccessBlock", block(true, false, true, false)],
  ["publicAccessBlock", block(false, false, false, false)],
] as const)("PUT ?%s succeeds and is read back: %s", async ([query, body]) => {
  await s3.send("PUT", "/configured");
  expect(await outcomeOf("PUT", `/configured?${query}`, { body })).toBe("200");
  expect(await read(`/configured?${query}`)).toBe(body);
  expect(await outcomeOf("PUT", `/missing?${query}`, { body })).toBe("404 NoSuchBucket");
});

test.for([
  ["abac", xml("AbacStatus Status", "Enabled"), "501 NotImplemented"],
  ["accelerate", xml("AccelerateConfiguration Status", "Enabled"), "501 NotImplemented"],
  ["logging", xml("BucketLoggingStatus LoggingEnabled TargetBucket", "logs"), "501 NotImplemented"],
  ["requestPayment", xml("RequestPaymentConfiguration Payer", "Requester"), "501 NotImplemented"],
  ["website", xml("WebsiteConfiguration IndexDocument Suffix", "index.html"), "501 NotImplemented"],
  ["publicAccessBlock", xml("PublicAccessBlockConfiguration BlockTomorrow", "true"), "501 NotImplemented"],
  ["publicAccessBlock", block("yes"), "400 MalformedXML"],
  ["ownershipControls", xml("OwnershipControls Rule ObjectOwnership", "Nobody"), "400 MalformedXML"],
] as const)("PUT ?%s is refused: %s", async ([query, body, outcome]) => {
  expect(await outcomeOf("PUT", `/plain?${query}`, { body })).toBe(outcome);
  expect(await read(`/plain?${query}`)).toEqual(answers[query]);
});

test("a bucket is created with its tags and ownership, and each setting is deleted separately", async () => {
  const tag = (value: string) => xml("Tag", xml("Key", "team") + xml("Value", value));
  const create = (value: string) =>
    outcomeOf("PUT", "/tagged", {
      body: xml("CreateBucketConfiguration Tags", tag(value)),
      headers: { "x-amz-object-ownership": "BucketOwnerPreferred" },
    });
  expect([await create("a"), await create("a"), await create("b")]).toEqual([
    "200",
    "200",
    "409 BucketAlreadyOwnedByYou",
  ]);
  await s3.send("PUT", "/tagged?publicAccessBlock", { body: block(true) });
  expect(await read("/tagged?ownershipControls")).toContain("BucketOwnerPreferred");
  await s3.send("DELETE", "/tagged?ownershipControls");
  expect(await read("/tagged?ownershipControls")).toBe(answers["ownershipControls"]);
  expect(await read("/tagged?publicAccessBlock")).toBe(block(true, false, false, false));
  await s3.send("DELETE", "/tagged?publicAccessBlock");
  expect(await read("/tagged?publicAccessBlock")).toBe(answers["publicAccessBlock"]);
  expect(await read("/tagged?tagging")).toBe(xml("Tagging TagSet", tag("a")));
});

test("an object has no annotations and is never archived, whichever storage class it asks for", async () => {
  for (const storageClass of ["REDUCED_REDUNDANCY", "STANDARD_IA", "GLACIER"]) {
    const headers = { "x-amz-storage-class": storageClass };
    expect(await outcomeOf("PUT", "/plain/cold", { headers })).toBe("200");
    expect(await outcomeOf("POST", "/plain/cold?uploads", { headers })).toBe("200");
  }
  expect(await outcomeOf("PUT", "/plain/cold", { headers: { "x-amz-storage-class": "WARM" } })).toMatch(/^400/);
  expect((await s3.send("GET", "/plain?prefix=cold")).all("StorageClass")).toEqual(["STANDARD"]);
  expect(await outcomeOf("POST", "/plain/cold?restore")).toBe("403 InvalidObjectState");
  expect(await read("/plain/cold?annotation")).toContain(xml("AnnotationCount", "0"));
  expect(await read("/plain/cold?annotation&annotationName=a")).toBe("404 NoSuchAnnotation");
  expect(await read("/plain/absent?annotation")).toBe("404 NoSuchKey");
});

test("the expected owner of a bucket is checked", async () => {
  const own = String(http.caller.userId).padStart(12, "0");
  const copy = { "x-amz-copy-source": "plain/key" };
  for (const [id, outcome] of [
    ["999999999999", "403 AccessDenied"],
    [own, "200"],
  ] as const) {
    const headers = { "x-amz-expected-bucket-owner": id };
    expect([
      await outcomeOf("GET", "/plain/key", { headers }),
      await outcomeOf("PUT", "/plain/owned", { headers }),
      await outcomeOf("PUT", "/plain/owned", { headers: { ...copy, "x-amz-source-expected-bucket-owner": id } }),
    ]).toEqual([outcome, outcome, outcome]);
  }
});

test("a bucket request with a word that no listing has is not answered with a listing", async () => {
  for (const target of ["/plain?events=s3%3AObjectCreated%3A%2A", "/plain/?events=a&events=b&prefix=", "/?events=a"])
    expect([target, await outcomeOf("GET", target)]).toEqual([target, "501 NotImplemented"]);
  expect(await outcomeOf("GET", "/plain?prefix=a&prefix=b")).toBe("400 InvalidArgument");
  expect(await outcomeOf("GET", "/plain?list-type=2&metadata=true&x-id=ListObjectsV2")).toBe("200");
  expect((await s3.sendUnsigned("GET", s3.presign("GET", "/plain?prefix=k"))).all("Key")).toEqual(["key"]);
});

test("one leading slash of a key is dropped in every operation", async () => {
  await s3.send("PUT", "/slashes");
  await s3.send("PUT", "/slashes//put", { body: "x" });
  await s3.send("PUT", "/slashes//copied", { headers: { "x-amz-copy-source": "/slashes//put" } });
  await s3.postForm("slashes", { key: "/posted" });
  await s3.send("POST", "/slashes//parts?uploads");
  const keys = async (query: string) => (await s3.send("GET", `/slashes?${query}`)).all("Key");
  expect([await keys("prefix="), await keys("prefix=/")]).toEqual([["copied", "posted", "put"], []]);
  expect([await keys("prefix=/p&marker=/posted"), await keys("uploads&prefix=/p")]).toEqual([["put"], ["parts"]]);
  expect((await s3.send("GET", "/slashes//copied")).text).toBe("x");
  await s3.send("DELETE", "/slashes//put");
  const objects = ["/copied", "/posted"].map((key) => xml("Object Key", key)).join("");
  expect((await s3.send("POST", "/slashes?delete", { body: xml("Delete", objects) })).all("Key")).toEqual([
    "/copied",
    "/posted",
  ]);
  expect(await keys("versions")).toEqual([]);
  expect(await outcomeOf("PUT", "/slashes///twice")).toBe("400 InvalidArgument");
  await s3.send("DELETE", "/slashes//");
  expect(await outcomeOf("HEAD", "/slashes")).toBe("200");
});

test("a page that the CORS rules allow can read why its signature was refused", async () => {
  const [friend, stranger] = ["https://app.example.org", "https://example.com"];
  const rule = xml("AllowedOrigin", friend) + xml("AllowedMethod", "PUT");
  await s3.send("PUT", "/shared");
  await s3.send("PUT", "/shared?cors", { body: xml("CORSConfiguration CORSRule", rule) });
  const atMs = Date.now() - 3_600_000;
  const guessing = new S3Client(s3.origin, { ...s3.key, secretAccessKey: "guessed" });
  const reader = await connectS3(http, s3.origin, { name: "reader", isReadOnly: true });
  const refusals = (headers: Record<string, string>) =>
    Promise.all([
      s3.sendUnsigned("PUT", s3.presign("PUT", "/shared/key", { atMs }), { headers }),
      s3.sendUnsigned("PUT", guessing.presign("PUT", "/shared/key"), { headers }),
      s3.send("PUT", "/shared/key", { atMs, headers }),
      reader.send("PUT", "/shared/key", { headers }),
    ]);
  for (const origin of [friend, stranger])
    for (const { status, headers } of await refusals({ origin }))
      expect([status, headers["access-control-allow-origin"]]).toEqual([403, origin === friend ? friend : undefined]);

  const revoked = new S3Client(s3.origin, { ...s3.key, accessKeyId: "REVOKED" }).presign("PUT", "/shared/key");
  const headers = { origin: friend, "access-control-request-method": "PUT" };
  expect((await s3.sendUnsigned("OPTIONS", revoked, { headers })).status).toBe(200);
  const refusal = await s3.sendUnsigned("PUT", revoked, { headers });
  expect([refusal.outcome, refusal.headers["access-control-allow-origin"]]).toEqual(["403 InvalidAccessKeyId", "*"]);
});

import { afterAll, beforeAll, expect, test } from "vitest";
import { apiOf } from "../../testing/calls.ts";
import { startHttpGateway, type HttpGateway } from "../../testing/http-gateway.ts";
import { connectS3, type S3Client } from "../../testing/s3-client.ts";

const minimumSize = "x-amz-transition-default-minimum-object-size";
const enabled = "<Status>Enabled</Status>";
const month = "<Expiration><Days>30</Days></Expiration>";
const tag = "<Tag><Key>k</Key><Value>v</Value></Tag>";
const abort =
  "<AbortIncompleteMultipartUpload><DaysAfterInitiation>2</DaysAfterInitiation></AbortIncompleteMultipartUpload>";
const expiration = (content: string) => `${enabled}<Expiration>${content}</Expiration>`;
const noncurrent = (content: string) =>
  `${enabled}<NoncurrentVersionExpiration>${content}</NoncurrentVersionExpiration>`;

let http: HttpGateway;
let s3: S3Client;

beforeAll(async () => {
  http = await startHttpGateway();
  s3 = await connectS3(http, await http.serveS3());
  await s3.send("PUT", "/bucket");
});
afterAll(() => http.stop());

function putRules(rules: readonly string[], headers = {}) {
  const body = `<LifecycleConfiguration>${rules.map((rule) => `<Rule>${rule}</Rule>`).join("")}</LifecycleConfiguration>`;
  return s3.send("PUT", "/bucket?lifecycle", { body, headers });
}

test("every form of rule is read back exactly as it was sent", async () => {
  const sizes = "<ObjectSizeGreaterThan>0</ObjectSizeGreaterThan><ObjectSizeLessThan>9</ObjectSizeLessThan>";
  const rules = [
    `<Prefix>a &amp; b/</Prefix>${enabled}${month}`,
    `<Status>Disabled</Status>${month}${abort}`,
    `<Filter></Filter>${expiration("<ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker>")}`,
    `<Filter><Prefix></Prefix></Filter>${expiration("<Date>2999-01-01T00:00:00.000Z</Date>")}`,
    `<Filter>${tag}</Filter>${expiration("<Days>1</Days><ExpiredObjectDeleteMarker>false</ExpiredObjectDeleteMarker>")}`,
    `<Filter><And>${tag}</And></Filter>${noncurrent("<NoncurrentDays>3</NoncurrentDays><NewerNoncurrentVersions>5</NewerNoncurrentVersions>")}`,
    `<Filter><And><Prefix>p</Prefix>${tag}${sizes}</And></Filter>${enabled}${month}`,
  ].map((rule, at) => `<ID>${at}</ID>${rule}`);
  expect((await putRules(rules, { [minimumSize]: "varies_by_storage_class" })).outcome).toBe("200");
  const read = await s3.send("GET", "/bucket?lifecycle");
  expect([read.all("Rule"), read.headers[minimumSize]]).toEqual([rules, "varies_by_storage_class"]);

  await putRules([enabled + month]);
  const defaults = await s3.send("GET", "/bucket?lifecycle");
  expect(defaults.all("ID")[0]).toHaveLength(32);
  expect(defaults.headers[minimumSize]).toBe("all_storage_classes_128K");

  for (const _ of [1, 2]) expect((await s3.send("DELETE", "/bucket?lifecycle")).outcome).toBe("204");
  expect((await s3.send("GET", "/bucket?lifecycle")).outcome).toBe("404 NoSuchLifecycleConfiguration");
});

test("MinIO's rule that only keeps a number of versions gets the shortest period, and says so", async () => {
  const kept = "<NewerNoncurrentVersions>3</NewerNoncurrentVersions>";
  expect((await putRules([noncurrent(kept)])).outcome).toBe("200");
  const read = await s3.send("GET", "/bucket?lifecycle");
  expect(read.all("NoncurrentVersionExpiration")).toEqual([`<NoncurrentDays>1</NoncurrentDays>${kept}`]);
  await s3.send("DELETE", "/bucket?lifecycle");
});

test.each<[string, ...string[]]>([
  ["400 MalformedXML"],
  ["400 MalformedXML", `<Status>enabled</Status>${month}`],
  ["400 MalformedXML", `<Filter><Suffix>.tmp</Suffix></Filter>${enabled}${month}`],
  ["400 MalformedXML", `<Filter>tmp/</Filter>${enabled}${month}`],
  ["400 MalformedXML", `<Filter><Prefix>a</Prefix>${tag}</Filter>${enabled}${month}`],
  ["400 MalformedXML", `<Prefix>a</Prefix><Filter></Filter>${enabled}${month}`],
  ["400 MalformedXML", expiration("<Days>1.5</Days>")],
  ["400 InvalidArgument", expiration("<Days>0</Days>")],
  ["400 InvalidArgument", expiration("<Date>2030-01-01T01:00:00Z</Date>")],
  ["400 InvalidArgument", `<ID>${"a".repeat(256)}</ID>${enabled}${month}`],
  ["400 InvalidArgument", `<ID>a</ID>${enabled}${month}`, `<ID>a</ID>${enabled}${abort}`],
  ["400 InvalidRequest", enabled],
  ["400 InvalidRequest", expiration("<Days>1</Days><Date>2030-01-01T00:00:00Z</Date>")],
  ["400 InvalidRequest", `<Filter>${tag}</Filter>${enabled}${abort}`],
  ["400 InvalidArgument", noncurrent("<NewerNoncurrentVersions>0</NewerNoncurrentVersions>")],
  [
    "501 NotImplemented",
    `${enabled}${month}<Transition><Days>1</Days><StorageClass>GLACIER</StorageClass></Transition>`,
  ],
  ["501 NotImplemented", expiration("<Days>1</Days><ExpiredObjectAllVersions>true</ExpiredObjectAllVersions>")],
])("%s for the rules %j", async (outcome, ...rules) => {
  expect((await putRules(rules)).outcome).toBe(outcome);
});

test("writes, reads and uploads announce their expiry, and the API describes it", async () => {
  await putRules([`<ID>a "month"</ID><Prefix>tmp/</Prefix>${enabled}${month}${abort}`]);
  const started = await s3.send("POST", "/bucket/tmp/parts?uploads");
  const upload = `/bucket/tmp/parts?uploadId=${started.all("UploadId")[0]}`;
  for (const { headers } of [started, await s3.send("GET", upload)])
    expect([headers["x-amz-abort-date"], headers["x-amz-abort-rule-id"]].join(" ")).toMatch(
      /00:00:00 GMT a%20%22month%22$/,
    );
  const { etag } = (await s3.send("PUT", `${upload}&partNumber=1`, { body: "a" })).headers;
  const body = `<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>${etag}</ETag></Part></CompleteMultipartUpload>`;
  const answers = [
    await s3.send("POST", upload, { body }),
    await s3.send("PUT", "/bucket/tmp/a", { body: "a" }),
    await s3.send("PUT", "/bucket/tmp/b", { headers: { "x-amz-copy-source": "/bucket/tmp/a" } }),
    await s3.send("HEAD", "/bucket/tmp/a"),
  ];
  for (const { headers } of answers)
    expect(headers["x-amz-expiration"]).toMatch(/^expiry-date=".* 00:00:00 GMT", rule-id="a%20%22month%22"$/);
  expect((await s3.send("PUT", "/bucket/other")).headers["x-amz-expiration"]).toBeUndefined();

  const { entryId } = await http.gateway.files(http.caller, http.scope()).bucket("bucket").stat();
  const { lifecycles } = await apiOf(http.gateway, http.caller, http.scope()).getLifecycle({
    entryId: BigInt(entryId),
  });
  expect(lifecycles[0]?.descriptions).toEqual([
    "Files are deleted 30 days after they were uploaded. Unfinished S3 uploads are cancelled after 2 days. This rule applies only to paths that start with “tmp/”.",
  ]);
});

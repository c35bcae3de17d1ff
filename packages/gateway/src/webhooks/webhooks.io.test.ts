import { createHmac } from "node:crypto";
import { createServer, type IncomingHttpHeaders } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { QueueAction } from "@holdfast/proto/webhooks/v1/model";
import { afterAll, beforeAll, expect, test } from "vitest";
import { apiOf } from "../testing/calls.ts";
import { startHttpGateway, type HttpGateway } from "../testing/http-gateway.ts";
import { connectS3, type S3Client } from "../testing/s3-client.ts";
import { postWebhook } from "./post.ts";

interface Received {
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

/** The requests that each path has accepted. The path "/moved" redirects, and "/stuck" never answers. */
const received = new Map<string, Received[]>();
const receiver = createServer((request, response) => {
  const path = request.url ?? "";
  void text(request).then((body) => {
    if (path === "/moved") return void response.writeHead(307, { location: "/elsewhere" }).end();
    received.set(path, [...(received.get(path) ?? []), { headers: request.headers, body }]);
    return void (path === "/stuck" || response.end());
  });
});
let served: HttpGateway;
let s3: S3Client;

beforeAll(async () => {
  await new Promise<void>((resolve) => receiver.listen(0, "127.0.0.1", resolve));
  served = await startHttpGateway({ postWebhookOf: () => postWebhook });
  s3 = await connectS3(served, await served.serveS3());
});
afterAll(async () => {
  await served.stop();
  receiver.closeAllConnections();
  receiver.close();
});

const api = () => apiOf(served.gateway, served.caller, served.scope());
const urlOf = (name: string) => `http://127.0.0.1:${(receiver.address() as AddressInfo).port}/${name}`;
const statusOf = async (name: string) =>
  (await api().listDestinations({})).destinations.find((one) => one.name === name)?.status;
const ruleFor = (name: string, more = "<Event>s3:ObjectCreated:*</Event><Event>s3:ObjectRemoved:*</Event>") =>
  `<QueueConfiguration><Id>rule</Id><Queue>arn:minio:sqs::${name}:webhook</Queue>${more}</QueueConfiguration>`;
const configure = (bucket: string, rules: string) =>
  s3.send("PUT", `/${bucket}?notification`, {
    body: `<NotificationConfiguration>${rules}</NotificationConfiguration>`,
  });

/** Creates a destination and a bucket with the same name, and subscribes the bucket. */
async function subscribe(name: string, settings: object = {}, rule = ruleFor(name)): Promise<void> {
  await api().setDestination({ name, url: urlOf(name), isNew: true, ...settings });
  await s3.send("PUT", `/${name}`);
  expect((await configure(name, rule)).outcome).toBe("200");
}

function linesAt(name: string): readonly string[] {
  return (received.get(`/${name}`) ?? []).map(({ body }) => {
    const { EventName, Key } = JSON.parse(body) as Record<string, string>;
    return `${EventName?.split(":").at(-1)} ${Key}`;
  });
}

test("an event has MinIO's format, the token and a signature, and a stuck destination does not delay it", async () => {
  await subscribe("stuck");
  await s3.send("PUT", "/stuck/a", { body: "a" });
  await expect.poll(() => linesAt("stuck")).toHaveLength(1);
  const filter = "<Filter><S3Key><FilterRule><Name>suffix</Name><Value>.jpg</Value></FilterRule></S3Key></Filter>";
  const rule = ruleFor("photos", `<Event>s3:ObjectCreated:*</Event>${filter}`);
  await subscribe("photos", { token: "t0ken", signingSecret: "secret" }, rule);
  expect((await s3.send("GET", "/photos?notification")).text).toContain(rule);
  await s3.send("PUT", "/photos/skipped.txt", { body: "abc" });
  await s3.send("PUT", "/photos/a/b%20c.jpg", { body: "abc", headers: { "x-amz-meta-album-id": "7" } });
  await expect.poll(() => linesAt("photos")).toEqual(["Put photos/a/b c.jpg"]);
  const { headers = {}, body = "" } = received.get("/photos")?.[0] ?? {};
  const object = {
    key: "a%2Fb+c.jpg",
    size: 3,
    eTag: "900150983cd24fb0d6963f7d28e17f72",
    contentType: "image/jpeg",
    userMetadata: { "X-Amz-Meta-Album-Id": "7" },
  };
  expect(JSON.parse(body)).toMatchObject({ Records: [{ s3: { bucket: { name: "photos" }, object } }] });
  const signed = [headers["webhook-id"], headers["webhook-timestamp"], body].join(".");
  const signature = `v1,${createHmac("sha256", "secret").update(signed).digest("base64")}`;
  expect(headers).toMatchObject({ authorization: "Bearer t0ken", "webhook-signature": signature });
  const moved = api().setDestination({ name: "photos", url: "https://elsewhere.example.org" });
  await expect(moved).rejects.toThrow("Enter the token again");
});

test.each([
  ["Put", ["put"]],
  ["Post", ["form"]],
  ["Copy", ["put", "copy", "folder/"]],
  ["CompleteMultipartUpload", ["parts"]],
])("a subscription to %s receives only requests of that type", async (type, keys) => {
  const name = type.toLowerCase();
  await subscribe(name, {}, ruleFor(name, `<Event>s3:ObjectCreated:${type}</Event><Event>s3:ObjectRemoved:*</Event>`));
  await s3.send("PUT", `/${name}/put`);
  await s3.postForm(name, { key: "form" });
  const upload = `/${name}/parts?uploadId=${(await s3.send("POST", `/${name}/parts?uploads`)).all("UploadId")[0]}`;
  const { etag } = (await s3.send("PUT", `${upload}&partNumber=1`, { body: "a" })).headers;
  const body = `<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>${etag}</ETag></Part></CompleteMultipartUpload>`;
  await s3.send("POST", upload, { body });
  for (const [key, source] of Object.entries({ put: "put", copy: "parts", "folder/": "put" })) {
    const headers = { "x-amz-copy-source": `${name}/${source}`, "x-amz-metadata-directive": "REPLACE" };
    await s3.send("PUT", `/${name}/${key}`, { headers });
  }
  await s3.send("DELETE", `/${name}/put`);
  await expect
    .poll(() => linesAt(name))
    .toEqual([...keys.map((key) => `${type} ${name}/${key}`), `Delete ${name}/put`]);
});

test("a subscription with Amazon's ARN receives Amazon's format, and a deletion has a size", async () => {
  await subscribe("amazon", {}, ruleFor("amazon").replace(/arn:[^<]+/, "arn:aws:sqs:us-east-1:1:amazon"));
  await s3.send("PUT", "/amazon/a/b%20c", { body: "abc" });
  await s3.send("DELETE", "/amazon/a/b%20c");
  const record = {
    eventSource: "aws:s3",
    requestParameters: { sourceIPAddress: "0.0.0.0" },
    responseElements: { "x-amz-request-id": expect.any(String) as string, "x-amz-id-2": "holdfast" },
    s3: { object: { key: "a/b+c", size: 3 } },
  };
  await expect
    .poll(() => received.get("/amazon")?.map(({ body }) => JSON.parse(body) as object))
    .toMatchObject(
      ["ObjectCreated:Put", "ObjectRemoved:Delete"].map((eventName) => ({ Records: [{ ...record, eventName }] })),
    );
});

test("a rule that a start-up script adds again is stored once", async () => {
  await subscribe("again", {}, ruleFor("again").repeat(2) + ruleFor("again", "<Event>s3:ObjectRemoved:*</Event>"));
  expect((await s3.send("GET", "/again?notification")).all("QueueConfiguration")).toHaveLength(2);
});

test("a versioned bucket reports markers and deleted versions, but no upload for a deletion", async () => {
  await subscribe("kept");
  const body = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>";
  await s3.send("PUT", "/kept?versioning", { body });
  const idOf = async (method: string) => String((await s3.send(method, "/kept/a")).headers["x-amz-version-id"]);
  const [first, second, marker] = [await idOf("PUT"), await idOf("PUT"), await idOf("DELETE")];
  for (const id of [marker, second, first]) await s3.send("DELETE", `/kept/a?versionId=${id}`);
  const versionIds = () => received.get("/kept")?.map((one) => /"versionId":"(\d+)"/.exec(one.body)?.[1]) ?? [];
  await expect
    .poll(() => linesAt("kept").map((line, at) => line.replace("kept/a", versionIds()[at] ?? "")))
    .toEqual([
      ...[`Put ${first}`, `Put ${second}`, `DeleteMarkerCreated ${marker}`],
      ...[`Delete ${marker}`, `Delete ${second}`, `Delete ${first}`],
    ]);
});

test("only a folder that is an object is reported, and only an event for a whole prefix says so", async () => {
  await subscribe("folders");
  for (const key of ["implied/a", "object/", "object/a"]) await s3.send("PUT", `/folders/${key}`);
  for (const key of ["implied/a", "object/"]) await s3.send("DELETE", `/folders/${key}`);
  await expect.poll(() => linesAt("folders").slice(3)).toEqual(["Delete folders/implied/a", "Delete folders/object/"]);
  await api().setDestination({ name: "folders", url: urlOf("moved") });
  const idAt = async (path: string) => (await api().getEntry({ path })).entry?.entryId ?? expect.unreachable();
  const [entryId, fileId] = [await idAt("/folders/object"), await idAt("/folders/object/a")];
  await s3.send("PUT", "/folders/waiting");
  await api().purgeEntry({ entryId });
  // The folder's content is deleted in the background. Until then, the file would get an event of its own.
  await expect
    .poll(async () => (await api().listEvents({})).events.map(({ summary }) => summary))
    .toContain(`Item ${fileId} deleted permanently`);
  await api().setDestination({ name: "folders", url: urlOf("folders") });
  const prefixPosition = () => received.get("/folders")?.findIndex(({ body }) => body.includes('"isPrefix":true'));
  await expect.poll(prefixPosition).toBe(6);
  expect(linesAt("folders").slice(5)).toEqual(["Put folders/waiting", "Delete folders/object/"]);
});

test("a redirect is not followed, a full backlog is reported, and the waiting events survive", async () => {
  await subscribe("moved", { backlogMax: 2 });
  for (const key of ["a", "b"])
    await s3.send("PUT", `/moved/${key}`, { body: key, headers: { "content-type": "a/b" } });
  await s3.send("PUT", "/moved/a", { body: "replaced" });
  await expect.poll(async () => (await statusOf("moved"))?.lastError).toMatch(/307.*redirects/);
  expect(await statusOf("moved")).toMatchObject({ backlogCount: 2, droppedCount: 1n });
  const { clusterMetrics } = served.gateway;
  const metrics = await clusterMetrics.render(
    await clusterMetrics.token(served.caller, served.scope()),
    served.scope(),
  );
  expect(metrics).toContain('holdfast_webhook_dropped_events{destination="moved"} 1');
  expect(metrics).toMatch(/holdfast_cluster_problem\{kind="webhook_dropped"/);
  await api().setDestination({ name: "moved", url: urlOf("fixed") });
  await expect.poll(() => linesAt("fixed"), { timeout: 10_000 }).toEqual(["Put moved/a", "Put moved/b"]);
  expect(received.get("/fixed")?.[0]?.body).toContain('"contentType":"a/b"');
  expect(received.has("/elsewhere")).toBe(false);
  await api().controlQueue({ name: "moved", action: QueueAction.DISMISS });
  await expect.poll(() => statusOf("moved")).toMatchObject({ backlogCount: 0, droppedCount: 0n, lastError: "" });
  expect(await api().testDestination({ name: "moved" })).toMatchObject({ error: "" });
});

test("a configuration that Holdfast would not follow is refused", async () => {
  await subscribe("strict");
  const wildcard = "<Filter><S3Key><FilterRule><Name>suffix</Name><Value>.*</Value></FilterRule></S3Key></Filter>";
  for (const rule of [
    ruleFor("unknown"),
    ruleFor("strict", "<Event>s3:ObjectAccessed:*</Event>"),
    ruleFor("strict", `<Event>s3:ObjectCreated:*</Event>${wildcard}`),
    "<TopicConfiguration><Topic>arn:aws:sns:us-east-1:1:strict</Topic></TopicConfiguration>",
  ])
    expect((await configure("strict", rule)).outcome).toBe("400 InvalidArgument");
});

test("a lifecycle rule waits while the backlog is half full, and other buckets do not", async () => {
  await subscribe("expiring", { url: urlOf("moved"), backlogMax: 3 });
  await s3.send("PUT", "/unreported");
  for (const target of ["/expiring/a", "/expiring/b", "/unreported/a"]) await s3.send("PUT", target);
  const rule = "<Status>Enabled</Status><Expiration><Date>1970-01-02T00:00:00Z</Date></Expiration>";
  const body = `<LifecycleConfiguration><Rule>${rule}</Rule></LifecycleConfiguration>`;
  for (const bucket of ["expiring", "unreported"]) await s3.send("PUT", `/${bucket}?lifecycle`, { body });
  const keysIn = async (bucket: string) => (await s3.send("GET", `/${bucket}`)).all("Key");
  await expect.poll(() => keysIn("unreported"), { timeout: 10_000 }).toEqual([]);
  expect(await keysIn("expiring")).toEqual(["a", "b"]);
  await api().setDestination({ name: "expiring", url: urlOf("expiring") });
  await expect.poll(() => linesAt("expiring"), { timeout: 20_000 }).toHaveLength(4);
});

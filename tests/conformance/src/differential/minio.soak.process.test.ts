/** Sends the same seeded random requests to Holdfast and to a real MinIO, and compares responses and events. */
import { execFileSync, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { signIn, smallestCluster, startLocalCluster, waitFor } from "@holdfast/tests-harness";
import { beforeAll, describe, expect, inject, test } from "vitest";
import { S3Client } from "../../../../packages/gateway/src/testing/s3-client.ts";
import { hasServers, startMinio } from "../../../../packages/offsite/test/s3-servers.ts";
import { createSeededRandom } from "../../../../packages/runtime/src/sim/seeded-random.ts";
import { amazonBin } from "../clients/s3-workplace.ts";
import { differences } from "./differences.ts";
import { ObservedBucket, type EventRecord, type Observation } from "./observed-bucket.ts";
import { enableVersioning, nextRequests, type History, type Request } from "./requests.ts";

const isInstalled = hasServers && existsSync(`${amazonBin}/../installed`);
if (!isInstalled) process.stdout.write("skipped: the comparison with MinIO needs .ci/install-s3-clients\n");

const requestsPerBucket = 400;
const received: Record<"minio" | "holdfast" | "amazon", EventRecord[]> = { minio: [], holdfast: [], amazon: [] };
let holdfast: S3Client;
let minio: S3Client;
let bucketCount = 0;

async function createBucket(name: string): Promise<void> {
  const events =
    "<Event>s3:ObjectCreated:Put</Event><Event>s3:ObjectCreated:Post</Event><Event>s3:ObjectCreated:Copy</Event><Event>s3:ObjectCreated:CompleteMultipartUpload</Event><Event>s3:ObjectRemoved:*</Event>";
  const arns = new Map([
    [minio, ["arn:minio:sqs::_:webhook"]],
    [holdfast, ["arn:minio:sqs::holdfast:webhook", "arn:aws:sqs:us-east-1:1:amazon"]],
  ]);
  for (const [client, queues] of arns) {
    const rules = queues.map((arn) => `<QueueConfiguration><Queue>${arn}</Queue>${events}</QueueConfiguration>`);
    const body = `<NotificationConfiguration>${rules.join("")}</NotificationConfiguration>`;
    // MinIO listens before it is ready.
    await waitFor("a new bucket", async () => (await client.send("PUT", `/${name}`)).status === 200);
    await waitFor(
      "a subscription",
      async () => (await client.send("PUT", `/${name}?notification`, { body })).status === 200,
    );
  }
}

/**
 * Returns the events of a bucket by the number of their request. Holdfast's events arrive in order, and an upload to
 * the bucket "separators" precedes those of each request.
 */
function holdfastEventsOf(bucket: string): ReadonlyMap<number, EventRecord[]> {
  let number = -1;
  return Map.groupBy(received.holdfast, ({ s3 }) => {
    if (s3.bucket.name === "separators") number = Number(s3.object.key);
    return s3.bucket.name === bucket ? number : -1;
  });
}

/** Runs requests in a new bucket on both servers, until `next` returns none. Returns a line for each mismatch. */
async function compare(
  next: (history: History) => readonly Request[] | Promise<readonly Request[]>,
): Promise<readonly string[]> {
  const name = `bucket-${++bucketCount}`;
  await createBucket(name);
  const [ours, theirs] = [new ObservedBucket(holdfast, name), new ObservedBucket(minio, name)];
  const sent: Request[] = [];
  const versions: string[] = [];
  const { etagAt, hasKeys } = ours;
  for (let requests; (requests = await next({ requestCount: sent.length, versions, etagAt, hasKeys })).length > 0;)
    for (const request of requests) {
      if (!/^(GET|HEAD)/.test(request[0])) await holdfast.send("PUT", `/separators/${sent.length}`);
      const [{ "x-amz-version-id": id }] = await Promise.all([ours.send(request), theirs.send(request)]);
      if (id === `{${sent.length}}`) versions.push(`${request[0].split(/[ ?]/)[1]}?versionId=${id}`);
      sent.push(request);
    }
  for (const client of [holdfast, minio]) await client.send("PUT", `/separators/${name}`);
  await waitFor("all events", () =>
    Object.values(received).every((all) => all.some(({ s3 }) => s3.object.key === name)),
  );
  const ourEvents = holdfastEventsOf(name);
  const theirEvents = Map.groupBy(received.minio, ({ responseElements }) => responseElements["x-amz-request-id"]);
  return sent.flatMap(([line, headers = {}], number) => {
    const [our, their] = [ours.results[number], theirs.results[number]];
    return mismatchesOf(
      { ...our?.observation, ...ours.describeEvents(ourEvents.get(number) ?? []) },
      { ...their?.observation, ...theirs.describeEvents(theirEvents.get(their?.requestId) ?? []) },
    ).map((mismatch) => `${number} ${line} ${JSON.stringify(headers)} ${mismatch}`);
  });
}

function mismatchesOf(ours: Observation, theirs: Observation): readonly string[] {
  const aspects = ours["outcome"] === theirs["outcome"] ? Object.keys({ ...ours, ...theirs }) : ["outcome"];
  return aspects
    .filter((aspect) => ours[aspect] !== theirs[aspect])
    .map((aspect) => `${aspect}: ${ours[aspect] || "none"} vs ${theirs[aspect] || "none"}`);
}

const unintended = (mismatches: readonly string[]) =>
  mismatches.filter((line) => !differences.some(({ pattern }) => pattern.test(line)));

/** Starts both servers and a receiver for their events. Returns a function that stops them. */
async function start(): Promise<() => Promise<void>> {
  await using started = new AsyncDisposableStack();
  const receiver = createServer((request, response) => {
    if (request.method !== "POST") return void response.end();
    void json(request).then((body) => {
      received[request.url?.slice(1) as keyof typeof received].push(...(body as { Records: EventRecord[] }).Records);
      return response.end();
    });
  }).listen(0, "127.0.0.1");
  started.defer(() => receiver.close().closeAllConnections());
  await once(receiver, "listening");
  const origin = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}`;
  const server = await startMinio({
    MINIO_NOTIFY_WEBHOOK_ENABLE: "on",
    MINIO_NOTIFY_WEBHOOK_ENDPOINT: `${origin}/minio`,
    MINIO_API_SYNC_EVENTS: "on",
  });
  started.defer(() => server.stop());
  minio = new S3Client(server.access.endpoint, server.access);
  const cluster = await startLocalCluster({ flags: smallestCluster });
  started.defer(() => cluster.destroy());
  const admin = await signIn(cluster.origin);
  holdfast = new S3Client(cluster.s3Endpoint, await admin.devices.createS3Key({ name: "comparison" }));
  for (const name of ["holdfast", "amazon"])
    await admin.webhooks.setDestination({ name, url: `${origin}/${name}`, isNew: true });
  await createBucket("separators");
  const running = started.move();
  return () => running.disposeAsync();
}

describe.skipIf(!isInstalled)("Holdfast and MinIO", { timeout: 300_000 }, () => {
  beforeAll(start, 200_000);

  test.each(["without", "with"])("agree on random requests %s versioning", async (mode) => {
    const random = createSeededRandom(inject("seed")).fork(mode);
    const mismatches = await compare((history) => {
      if (history.requestCount === 0 && mode === "with") return [enableVersioning];
      return history.requestCount < requestsPerBucket ? nextRequests(random, history) : [];
    });
    expect(unintended(mismatches)).toEqual([]);
  });

  test.each(differences)("differ as intended: $request", async ({ example, pattern }) => {
    const mismatches = await compare(({ requestCount }) => (requestCount === 0 ? example : []));
    expect(mismatches).toContainEqual(expect.stringMatching(pattern));
    expect(unintended(mismatches)).toEqual([]);
  });

  test("Powertools accepts every event that Holdfast has sent in Amazon's format", () => {
    const script = `import sys
from aws_lambda_powertools.utilities.parser.models import S3Model
print(*sorted({record.eventName.split(":")[1] for record in S3Model.model_validate_json(sys.stdin.read()).Records}))`;
    const input = JSON.stringify({ Records: received.amazon });
    const types = execFileSync(`${amazonBin}/python`, ["-c", script], { input, encoding: "utf8" });
    expect(types.trim()).toBe("CompleteMultipartUpload Copy Delete DeleteMarkerCreated Post Put");
  });

  test("boto3 prints why Holdfast has no temporary credentials", () => {
    const script = `import boto3
boto3.client("sts", "us-east-1").assume_role(RoleArn="arn:aws:iam::1:role/example", RoleSessionName="example")`;
    const env = {
      AWS_ENDPOINT_URL: holdfast.origin,
      AWS_ACCESS_KEY_ID: holdfast.key.accessKeyId,
      AWS_SECRET_ACCESS_KEY: holdfast.key.secretAccessKey,
    };
    const { stderr } = spawnSync(`${amazonBin}/python`, ["-c", script], { env, encoding: "utf8" });
    expect(stderr).toMatch(/\(NotImplemented\).*does not support temporary credentials/);
  });
});

import { randomBytes } from "node:crypto";
import { CreateBucketCommand, GetObjectCommand, PutObjectCommand, S3Client } from "@aws-sdk/client-s3";
import { type LocalMachine, separateProcesses, signIn, startLocalCluster, testUser } from "@holdfast/tests-harness";
import { beforeAll, describe, expect, inject, it } from "vitest";
import { type CollectedSpan, startTraceCollector, type TraceCollector } from "./trace-collector.ts";

/** Every file, folder and bucket of this test has this word in its name. */
const word = "confidential";

// In CI, packages/rpc/src/binding/call-spans.io.test.ts covers the calls between processes.
const layouts = [{ name: "one process", flags: [] as readonly string[] }];
if (inject("isSoak")) layouts.push({ name: "separate processes", flags: separateProcesses });

/** Uploads and downloads files through every protocol. Returns the secrets that were used. */
async function useCluster({ origin, s3Endpoint }: LocalMachine): Promise<readonly string[]> {
  const client = await signIn(origin);
  const read = async (sent: Promise<Response>): Promise<string> => (await sent).text();
  const { entryId } = JSON.parse(await read(client.put(`${word}.bin`, randomBytes(2 ** 20)))) as { entryId: string };
  await read(client.get(BigInt(entryId)));
  await expect(client.drive.createFolder({ name: `${word}.bin` })).rejects.toThrow(word);
  const files = [1, 2, 3].map((number) => ({ name: `${word}-${number}`, content: randomBytes(40_000) }));
  await client.drive.putFiles({ files });

  const { password } = await client.security.createAppPassword({ name: word });
  const headers = { Authorization: `Basic ${btoa(`${testUser.email}:${password}`)}` };
  for (const url of [`${origin}/dav/${word}-dav`, `${origin}/remote.php/webdav/${word}-sync`]) {
    await read(fetch(url, { method: "PUT", headers, body: randomBytes(40_000) }));
    await read(fetch(url, { headers }));
  }
  await read(fetch(`${origin}/s/${word}/download`));

  const { accessKeyId, secretAccessKey } = await client.devices.createS3Key({ name: `${word} key` });
  const credentials = { accessKeyId, secretAccessKey };
  const s3 = new S3Client({ endpoint: s3Endpoint, region: "us-east-1", forcePathStyle: true, credentials });
  await s3.send(new CreateBucketCommand({ Bucket: word }));
  await s3.send(new PutObjectCommand({ Bucket: word, Key: word, Body: randomBytes(40_000) }));
  await (await s3.send(new GetObjectCommand({ Bucket: word, Key: word }))).Body?.transformToByteArray();
  s3.destroy();
  return [client.token, password, accessKeyId, secretAccessKey];
}

describe.each(layouts)("traces of a cluster in $name", ({ flags }) => {
  let collector: TraceCollector;
  let secrets: readonly string[];

  beforeAll(async () => {
    using started = await startTraceCollector();
    collector = started;
    const cluster = await startLocalCluster({
      flags: [...flags, "--masters", "1", "--chunkservers", "2", "--replication", "2", "--trace-ratio", "1"],
      environment: {
        OTEL_EXPORTER_OTLP_ENDPOINT: collector.endpoint,
        OTEL_EXPORTER_OTLP_PROTOCOL: "http/json",
        OTEL_EXPORTER_OTLP_HEADERS: "Authorization=Bearer%20abc",
        // No batch is sent while the cluster runs, so every span below proves that stopping sends the rest.
        OTEL_BSP_SCHEDULE_DELAY: "3600000",
      },
    });
    try {
      secrets = await useCluster(cluster);
    } finally {
      await cluster.destroy();
    }
  }, 180_000);

  /** Returns the names on the way from each span to its root, such as "GET WebDAV > read chunk". */
  function paths(): readonly { readonly path: string; readonly service: string }[] {
    const pathOf = ({ name, traceId, parentSpanId }: CollectedSpan): string => {
      if (parentSpanId === undefined) return name;
      const parent = collector.spans.find((span) => span.spanId === parentSpanId && span.traceId === traceId);
      return `${parent === undefined ? "missing" : pathOf(parent)} > ${name}`;
    };
    return collector.spans.map((span) => ({ path: pathOf(span), service: span.service }));
  }

  it.each([
    ["PUT PutFile", "GET GetContent"],
    ["PUT WebDAV", "GET WebDAV"],
    ["PUT SyncFiles", "GET SyncFiles"],
    ["PUT S3 PutObject", "GET S3 GetObject"],
  ])("follows %s and %s through the gateway, the leader and the nodes", (upload, download) => {
    const twice = (call: string): string => `${call} > ${call}`;
    const write = `${upload} > write chunk > ${twice("ChunkDataService/WriteChunk")} > sync replica`;
    const commit = `${upload} > ${twice("CommandService/Execute")} > commit`;
    expect(paths()).toContainEqual({ path: write, service: "holdfast-chunkserver" });
    expect(paths()).toContainEqual({ path: commit, service: "holdfast-master" });
    const ofDownload = paths().filter(({ path }) => path.startsWith(download));
    expect(new Set(ofDownload.map(({ service }) => service))).toEqual(
      new Set(["holdfast-gateway", "holdfast-master", "holdfast-chunkserver"]),
    );
  });

  it("follows a chunk from one node of its chain to the next", () => {
    expect(paths().filter(({ path }) => /(ChunkDataService\/WriteChunk > ){4}sync replica$/.test(path))).toHaveLength(
      1,
    );
  });

  it("shows the pack and the log entry that small files share", () => {
    const steps = paths().filter(({ path }) => path.startsWith("POST DriveService/PutFiles > write group"));
    expect(steps.map(({ path }) => path.split(" > ").at(-1))).toEqual(
      expect.arrayContaining(["sync replica", "CommandService/ExecuteGroup", "commit"]),
    );
  });

  it("sends the parent of every span, and starts traces only at the gateway", () => {
    expect(paths().filter(({ path }) => !/^(GET|PUT|POST) /.test(path))).toEqual([]);
  });

  it("sends the configured headers, and no file name, e-mail address or secret", () => {
    expect(new Set(collector.requests.map(({ authorization }) => authorization))).toEqual(new Set(["Bearer abc"]));
    const sent = collector.requests.map(({ body }) => body).join();
    expect(sent).toContain("nameTaken");
    expect([word, testUser.email, testUser.password, ...secrets].filter((text) => sent.includes(text))).toEqual([]);
  });
});

import { randomBytes } from "node:crypto";
import path from "node:path";
import { createClient } from "@connectrpc/connect";
import { createConnectTransport } from "@connectrpc/connect-node";
import { SessionService } from "@holdfast/proto/drive/v1/drive";
import type { GetOverviewResponse } from "@holdfast/proto/machines/v1/machines";
import {
  type EdgeClient,
  freePorts,
  hasCommand,
  isComplete,
  runCommand,
  signIn,
  testUser,
  untilShown,
  waitFor,
} from "@holdfast/tests-harness";
import { containersMissing, provideImage } from "@holdfast/tests-harness/containers";
import { expect, onTestFinished, test } from "vitest";
import { S3Client } from "../../../packages/gateway/src/testing/s3-client.ts";

const folder = path.resolve(import.meta.dirname, "../../../compose");
const project = `hf${process.pid}x0`;
const names = ["machine-1", "machine-2", "machine-3"];
const portVariables = ["PORT", "SECOND_PORT", "THIRD_PORT", "S3_PORT", "SECOND_S3_PORT", "THIRD_S3_PORT"];
const program = ["docker", "compose"];
const missing =
  (await containersMissing()) ?? ((await hasCommand([...program, "version"])) ? undefined : "needs Docker Compose 2");
if (missing !== undefined) process.stdout.write(`skipped: the demonstration cluster of compose/ ${missing}\n`);

function isAllWell(overview: GetOverviewResponse): boolean {
  return isComplete(names, overview) && (overview.status?.chunks?.total ?? 0n) > 0n;
}

/** Returns a function that uploads one more file, and then checks all files that it has uploaded. */
function createFileChecker(): (client: EdgeClient, sizeBytes?: number) => Promise<void> {
  const files = new Map<string, Buffer>();
  return async (client, sizeBytes = 100_000) => {
    const [name, bytes] = [`file-${files.size}`, randomBytes(sizeBytes)];
    expect((await client.put(name, bytes)).status).toBe(201);
    files.set(name, bytes);
    for (const [known, content] of files) {
      const { entry } = await client.drive.getEntry({ path: `/${known}` });
      expect(content.equals(new Uint8Array(await (await client.get(entry?.entryId ?? 0n)).arrayBuffer()))).toBe(true);
    }
  };
}

test.skipIf(missing !== undefined)("the steps of compose/README.md", { timeout: 900_000 }, async ({ task }) => {
  const image = await provideImage();
  const ports = await freePorts(portVariables.length);
  const compose = (words: string): Promise<string> =>
    runCommand([
      ...["env", `HOLDFAST_IMAGE=${image}`, ...portVariables.map((name, at) => `HOLDFAST_${name}=${ports[at]}`)],
      ...[...program, "--project-directory", folder, "--project-name", project, ...words.split(" ")],
    ]);
  const connect = (name: string): Promise<EdgeClient> => signIn(`http://127.0.0.1:${ports[names.indexOf(name)]}`);
  const untilReady = (name: string): Promise<void> =>
    waitFor(`${name} to be ready`, async () => (await compose(`logs ${name}`)).includes("Holdfast is ready"), 180_000);
  onTestFinished(async () => {
    if (task.result?.state === "fail") process.stdout.write(await compose("logs"));
    await compose("down --volumes --timeout 0");
  }, 120_000);
  await compose("up --detach");
  await untilReady("machine-1");
  const link = new URL(/http\S+token=\S+/.exec(await compose("logs machine-1"))?.[0] ?? "");
  const sessions = createClient(SessionService, createConnectTransport({ baseUrl: link.origin, httpVersion: "1.1" }));
  await sessions.setUp({ ...testUser, token: link.searchParams.get("token") ?? "" });
  const first = await connect("machine-1");
  await untilShown(first, "three machines", (overview) => isComplete(names, overview));
  const writeAndReadAll = createFileChecker();
  await writeAndReadAll(first, 20_000_000);
  const { machines } = await untilShown(first, "a sound cluster", isAllWell);

  const leader = machines.find(({ masterRole }) => masterRole === "leader")?.name ?? "";
  const survivor = await connect(names.find((name) => name !== leader) ?? "");
  await compose(`kill ${leader}`);
  await untilShown(survivor, "an offline machine", ({ problems }) =>
    problems.some(({ title }) => title === `${leader} is offline`),
  );
  await writeAndReadAll(survivor);
  await compose(`start ${leader}`);
  await untilShown(first, "the machine's return", isAllWell);

  await compose("rm --stop --force machine-3");
  await runCommand(["docker", "volume", "rm", `${project}_machine-3`]);
  await compose("up --detach");
  await untilReady("machine-3");
  await untilShown(first, "the replacement", isAllWell);
  await writeAndReadAll(await connect("machine-3"));

  await compose("down");
  await compose("up --detach");
  await untilReady("machine-1");
  await untilShown(first, "the same cluster in new containers", isAllWell);
  await writeAndReadAll(first);
  // No setup link is printed, because an account already exists.
  expect(await compose("logs")).not.toContain("token=");
  expect(await compose("logs init")).toContain("already belongs to a cluster");
});

test.skipIf(missing !== undefined)(
  "compose/s3.yaml has its bucket once it is healthy",
  { timeout: 900_000 },
  async () => {
    const image = await provideImage();
    const [port, s3Port] = await freePorts(2);
    const compose = (words: string): Promise<string> =>
      runCommand([
        ...["env", `HOLDFAST_IMAGE=${image}`, `HOLDFAST_PORT=${port}`, `HOLDFAST_S3_PORT=${s3Port}`],
        ...[...program, "--file", path.join(folder, "s3.yaml"), "--project-name", `${project}s3`, ...words.split(" ")],
      ]);
    onTestFinished(async () => void (await compose("down --volumes --timeout 0")), 120_000);
    await compose("up --detach");
    await waitFor("a healthy container", async () => (await compose("ps")).includes("(healthy)"), 180_000);
    const s3 = new S3Client(`http://127.0.0.1:${s3Port}`, { accessKeyId: "minioadmin", secretAccessKey: "minioadmin" });
    expect((await s3.send("PUT", "/uploads/a", { body: randomBytes(100_000) })).outcome).toBe("200");
  },
);

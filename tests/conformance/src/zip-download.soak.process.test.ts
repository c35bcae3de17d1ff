import { spawn, spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdtemp, readFile, rm, stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import {
  type EdgeClient,
  type LocalMachine,
  separateProcesses,
  signIn,
  smallestCluster,
  startLocalCluster,
  waitFor,
} from "@holdfast/tests-harness";
import { afterAll, beforeAll, expect, it } from "vitest";

let cluster: LocalMachine;
let client: EdgeClient;
let folder: string;
let folderId: bigint;

beforeAll(async () => {
  cluster = await startLocalCluster({ flags: [...smallestCluster, ...separateProcesses] });
  client = await signIn(cluster.origin);
  folder = await mkdtemp(path.join(tmpdir(), "holdfast-zip-"));
  const { entry } = await client.drive.createFolder({ requestId: randomBytes(16).toString("hex"), name: "trip" });
  folderId = entry?.entryId ?? 0n;
  for (const [name, lengthBytes] of [
    ["a.txt", 10],
    // This file must be larger than the socket buffers.
    ["film.mp4", 40_000_000],
    ["photo.jpg", 300_000],
  ] as const) {
    const stored = await client.put(name, randomBytes(lengthBytes), { parentId: folderId });
    expect(stored.status).toBe(201);
  }
}, 180_000);
afterAll(async () => {
  await cluster.destroy();
  await rm(folder, { recursive: true });
}, 60_000);

const hasCurl = spawnSync("curl", ["--version"]).error === undefined;

// CI continues a zip at another gateway in archive-routes.io.test.ts.
it.skipIf(!hasCurl)(
  `a zip download resumes after its gateway is killed${hasCurl ? "" : " (no curl here)"}`,
  async () => {
    const headers = { Authorization: `Bearer ${client.token}` };
    const body = JSON.stringify({ entryIds: [String(folderId)] });
    const made = await fetch(`${cluster.origin}/api/v1/archives`, { method: "POST", headers, body });
    const { address, sizeBytes } = (await made.json()) as { readonly address: string; readonly sizeBytes: number };
    const file = path.join(folder, "resumed.zip");
    const words = [
      "-s",
      "-C",
      "-",
      "-H",
      `Authorization: ${headers.Authorization}`,
      "-o",
      file,
      cluster.origin + address,
    ];
    // Set a time limit, because curl occasionally waits for two minutes after the gateway has exited.
    const limits = ["--limit-rate", "5M", "--max-time", "10"];
    const broken = spawn("curl", [...limits, ...words], { stdio: "ignore" });
    const sizeOf = async (): Promise<number> => (await stat(file).catch(() => undefined))?.size ?? 0;
    await waitFor("the first bytes", async () => (await sizeOf()) > 0);
    const ended = once(broken, "exit");
    await cluster.killRole("gateway-1");
    await ended;
    expect(await sizeOf()).toBeLessThan(sizeBytes);

    await cluster.untilServing();
    // The zip must still have the old content.
    expect((await client.put("a.txt", randomBytes(99), { parentId: folderId, conflict: "replace" })).status).toBe(201);
    expect(spawnSync("curl", words).status).toBe(0);
    const whole = await fetch(cluster.origin + address, { headers });
    expect((await readFile(file)).equals(Buffer.from(await whole.arrayBuffer()))).toBe(true);
    expect((await readFile(file)).length).toBe(sizeBytes);
  },
  120_000,
);

import { spawn, spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdtemp, readFile, rm, stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, expect, inject, it } from "vitest";
import { CommandLine } from "./command-line.ts";
import { signIn, type EdgeClient } from "./edge-client.ts";
import { type LocalCluster, separateProcesses, smallestCluster, startLocalCluster, testUser } from "./local-cluster.ts";
import { waitFor } from "./wait-for.ts";

let cluster: LocalCluster;
let client: EdgeClient;
let folder: string;
let folderId: bigint;

beforeAll(async () => {
  cluster = await startLocalCluster({ flags: [...smallestCluster, ...(inject("isSoak") ? separateProcesses : [])] });
  client = await signIn(cluster.origin);
  folder = await mkdtemp(path.join(tmpdir(), "holdfast-zip-"));
  const { entry } = await client.drive.createFolder({ requestId: randomBytes(16).toString("hex"), name: "trip" });
  folderId = entry?.entryId ?? 0n;
  for (const [name, lengthBytes] of [
    ["a.txt", 10],
    // The test that kills the gateway needs a file that is larger than the socket buffers.
    ["film.mp4", inject("isSoak") ? 40_000_000 : 1_000_000],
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
if (inject("isSoak"))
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
      await cluster.kill("gateway-1");
      await ended;
      expect(await sizeOf()).toBeLessThan(sizeBytes);

      // The zip must still have the old content.
      expect(
        (await untilServed(() => client.put("a.txt", randomBytes(99), { parentId: folderId, conflict: "replace" })))
          .status,
      ).toBe(201);
      expect(spawnSync("curl", words).status).toBe(0);
      const whole = await fetch(cluster.origin + address, { headers });
      expect((await readFile(file)).equals(Buffer.from(await whole.arrayBuffer()))).toBe(true);
      expect((await readFile(file)).length).toBe(sizeBytes);
    },
    120_000,
  );

async function untilServed(request: () => Promise<Response>): Promise<Response> {
  await waitFor("a gateway", async () => (await fetch(`${cluster.origin}/readyz`).catch(() => undefined))?.ok === true);
  return request();
}

it("the CLI shows storage usage, and downloads a folder as one zip file", async () => {
  const shell = new CommandLine(folder);
  const login = ["login", "--server", cluster.origin, "--email", testUser.email, "--password-stdin"];
  expect((await shell.run(login, { input: testUser.password })).code).toBe(0);
  const held = (await shell.run(["du", "--json", "/"])).json<{ readonly bytes: number; readonly files: number }>();
  const used = (await shell.run(["df", "--json"])).json<{ readonly filesBytes: number; readonly freeBytes: number }>();
  expect([held.files, held.bytes]).toEqual([3, used.filesBytes]);
  expect(used.freeBytes).toBeGreaterThan(0);
  expect((await shell.run(["search", "--json", "RIP"])).json()).toMatchObject({
    entries: [{ entryId: String(folderId), path: "/trip", name: "trip", kind: "folder", sizeBytes: 0 }],
  });
  const file = path.join(folder, "trip.zip");
  expect((await shell.run(["get", "--zip", "/trip", file])).code).toBe(0);
  expect((await readFile(file)).subarray(0, 4).toString("latin1")).toBe("PK\u0003\u0004");
});

import { mkdtemp, rm as removeFolder } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { startHttpGateway, type HttpGateway } from "../../../gateway/src/testing/http-gateway.ts";
import type { Command } from "../command.ts";
import { recordedContext, type RecordedContext } from "../testing/recorded-context.ts";
import { ls, stat } from "./browse.ts";
import { mkdir, mv, rm } from "./change.ts";
import { get } from "./get.ts";
import { star, unstar } from "./stars.ts";

let cluster: HttpGateway;
let directory: string;
beforeAll(async () => {
  cluster = await startHttpGateway();
  directory = await mkdtemp(path.join(tmpdir(), "holdfast-stars-"));
  vi.stubEnv("HOLDFAST_SERVER", cluster.origin);
  vi.stubEnv("HOLDFAST_TOKEN", cluster.bearer.Authorization.slice("Bearer ".length));
  for (const name of ["a", "b", "c"]) await cluster.put(name, Buffer.from(name));
  await run(mkdir, "/Trips");
  await run(mv, "/b", "/Trips");
});
afterAll(async () => {
  vi.unstubAllEnvs();
  await cluster.stop();
  await removeFolder(directory, { recursive: true });
});

async function run(command: Command, ...words: string[]): Promise<RecordedContext> {
  const context = recordedContext();
  await command.run(words, context);
  return context;
}

const listed = async (...words: string[]): Promise<readonly string[]> => (await run(ls, ...words)).lines;

test("stars are set, listed and removed", async () => {
  await run(star, "/a", "/Trips", "/Trips/b", "/a");
  await run(unstar, "/a");
  await expect(run(star, "/c", "/missing")).rejects.toMatchObject({ kind: "notFound" });
  expect(await listed("--starred")).toEqual(["/Trips/b", "/Trips/"]);
  expect(await listed("--starred", "/Trips")).toEqual(["/Trips/b"]);
  await expect(run(ls, "--starred", "--recent")).rejects.toThrow("only one of");
});

test("stat shows the lifecycle rules of a folder, and when they will delete a file", async () => {
  const rule = { id: "a", isEnabled: true, filterForm: 0, tags: [], expirationDays: 30 } as const;
  const bucket = cluster.gateway.files(cluster.caller, cluster.scope()).bucket("Trips");
  await bucket.setLifecycle({ rules: [rule], transitionMinimumSize: "" });
  const line = 'lifecycle   Files are deleted 30 days after they were uploaded. (set on "Trips")';
  expect((await run(stat, "/Trips")).lines).toContain(line);
  expect((await run(stat, "/Trips/b")).lines).toEqual(
    expect.arrayContaining([line, expect.stringMatching(/^expiresAt .*T00:00:00/)]),
  );
});

test("stat shows the star and the replicas of a file", async () => {
  await cluster.put("large", Buffer.alloc(100_000));
  expect((await run(stat, "/Trips")).documents).toMatchObject([{ isStarred: true, treeBytes: 1, treeFileCount: 1 }]);
  await cluster.put("empty", Buffer.alloc(0));
  expect((await run(stat, "/empty")).documents).toMatchObject([{ isStarred: false, replicas: { state: "inline" } }]);
  await expect
    .poll(async () => (await run(stat, "/large")).lines.slice(-6))
    .toEqual([
      "class       replicas-3",
      "protection  can survive 2 more machine failures",
      "replicas    3 replicas, checked just now",
      ...[1, 2, 3].map((id) => `node        node-${id}: 2 of 2 chunks, checked just now`),
    ]);
  await run(rm, "/large", "/empty");
});

test("get makes a file recent, and get -r does not", async () => {
  await run(get, "-r", "/Trips", directory);
  await run(get, "/a", directory);
  await expect.poll(() => listed("--recent")).toEqual(["/a", "/c", "/Trips/b"]);
  expect((await run(ls, "--recent")).documents).toMatchObject([
    { entries: [{ path: "/a", reason: "opened" }, { reason: "uploaded" }, { reason: "uploaded" }] },
  ]);
});

test("a read-only app password downloads, and changes no star", async () => {
  const request = { name: "Frame", isReadOnly: true, folderId: 0n, lifetimeMs: 0n };
  vi.stubEnv("HOLDFAST_TOKEN", await cluster.gateway.appPasswords.create(cluster.caller, request, cluster.scope()));
  await run(get, "/c", directory);
  await expect(run(star, "/c")).rejects.toMatchObject({ kind: "denied" });
});

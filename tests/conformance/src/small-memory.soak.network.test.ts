import { createHash, randomBytes } from "node:crypto";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { Code, ConnectError } from "@connectrpc/connect";
import { expect, it, onTestFinished } from "vitest";
import { ordinaryLargeFiles, panorama, type LargeFile } from "../../../packages/previews/src/testing/large-files.ts";
import { type EdgeClient, signIn, signInAsNewUser } from "./edge-client.ts";
import { smallestCluster, startLocalCluster } from "./local-cluster.ts";
import { canLimitMemory, createMemoryGroup } from "./memory-group.ts";
import { waitFor } from "./wait-for.ts";

if (!canLimitMemory) console.log("skipped: a machine with 512 MiB (needs root, to create a control group)");

const mebibyte = 1024 * 1024;
const word = "lighthouse";
const timeoutMs = 30 * 60_000;

/** Repeats a request for as long as the server answers that it is busy, as the web app does. */
async function patiently(send: () => Promise<Response>): Promise<Response> {
  for (;;) {
    const response = await send();
    if (response.status !== 429) return response;
    await response.body?.cancel();
    await delay(1000 * Number(response.headers.get("retry-after") ?? 1));
  }
}

async function store(user: EdgeClient, name: string, bytes: Uint8Array): Promise<bigint> {
  const response = await patiently(() => user.put(name, bytes, { conflict: "replace" }));
  const body = await response.text();
  expect(response.ok, body).toBe(true);
  return BigInt((JSON.parse(body) as { entryId: string }).entryId);
}

/** Returns "shown", or the reason why there is no preview. */
async function preview(user: EdgeClient, entryId: bigint, what: string): Promise<string> {
  const headers = { Authorization: `Bearer ${user.token}` };
  const response = await patiently(() => fetch(`${user.origin}/api/v1/files/${entryId}/${what}`, { headers }));
  const body = await response.text();
  return response.ok ? "shown" : ((JSON.parse(body) as { reason?: string }).reason ?? body);
}

/** Uploads the files and requests all their previews at once. Returns a line for each preview that is not shown. */
async function previewAll(user: EdgeClient, files: readonly LargeFile[]): Promise<string[]> {
  const results = files.map(async ({ name, bytes, previews }) => {
    const entryId = await store(user, name, bytes);
    return Promise.all(previews.map(async (what) => `${name} ${what}: ${await preview(user, entryId, what)}`));
  });
  return (await Promise.all(results)).flat().filter((line) => !line.endsWith(": shown"));
}

async function uploadAndDownload(user: EdgeClient, bytes: Uint8Array): Promise<void> {
  const entryId = await store(user, "large.bin", bytes);
  const hash = createHash("sha256");
  for await (const piece of (await patiently(() => user.get(entryId))).body ?? []) hash.update(piece);
  expect(hash.digest("hex")).toBe(createHash("sha256").update(bytes).digest("hex"));
}

async function signInAgain({ origin }: EdgeClient): Promise<void> {
  await signIn(origin).catch((error: unknown) => {
    expect(ConnectError.from(error).code).toBe(Code.ResourceExhausted);
  });
  await delay(500);
}

/** Repeats each task until `work` has finished, and returns the result of `work`. */
async function underLoad<T>(tasks: readonly (() => Promise<unknown>)[], work: Promise<T>): Promise<T> {
  const done = new AbortController();
  const repeat = async (task: () => Promise<unknown>): Promise<void> => {
    while (!done.signal.aborted) await task();
  };
  const [result] = await Promise.all([work.finally(() => done.abort()), ...tasks.map(repeat)]);
  return result;
}

it.skipIf(!canLimitMemory)(
  "with 512 MiB, the kernel kills nothing during transfers, previews, indexing and sign-ins",
  { timeout: timeoutMs },
  async () => {
    const [files, huge, large] = [await ordinaryLargeFiles(word), await panorama(), randomBytes(125_000_000)];
    const dataPath = await mkdtemp(path.join(tmpdir(), "holdfast-memory-"));
    onTestFinished(() => rm(dataPath, { recursive: true, force: true }));
    // The first start in a checkout builds the web app, which needs more memory than running it.
    await (await startLocalCluster({ flags: smallestCluster })).destroy();
    await using group = await createMemoryGroup(512 * mebibyte);
    const options = { dataPath, wrapper: group.wrapper, environment: { HOLDFAST_OCR: "auto" } };
    let cluster = await startLocalCluster(options);
    await using cleanup = new AsyncDisposableStack();
    cleanup.defer(() => cluster.destroy());
    let peakBytes = 0;
    const sampling = setInterval(
      () => void group.anonymousBytes().then((bytes) => (peakBytes = Math.max(peakBytes, bytes))),
      10,
    );
    cleanup.defer(() => clearInterval(sampling));

    const admin = await signIn(cluster.origin);
    const users = [admin, await signInAsNewUser(admin), await signInAsNewUser(admin), await signInAsNewUser(admin)];
    const tasks = users.flatMap((user) => [() => uploadAndDownload(user, large), () => signInAgain(user)]);
    const hugeId = await store(admin, "panorama.jpg", huge);
    const reportId = await store(admin, "letter.rtf", Buffer.from(`{\\rtf1 A letter about a boat.}`));
    const headers = { Authorization: `Bearer ${admin.token}` };
    const capabilities = await fetch(`${cluster.origin}/api/v1/capabilities`, { headers });
    const { pages, ocr } = (await capabilities.json()) as { pages: boolean; ocr: boolean };
    const previews = Promise.all(users.slice(0, 2).map((user) => previewAll(user, files)));
    const outcomes = Promise.all([
      preview(admin, hugeId, "thumbnail"),
      pages ? preview(admin, reportId, "pages") : "shown",
    ]);
    await underLoad(tasks, Promise.all([previews, outcomes]));

    expect((await previews).flat()).toEqual([]);
    expect(await outcomes).toEqual(["notEnoughMemory", "shown"]);
    const found = async () => (await admin.drive.search({ text: word })).entries.length;
    await waitFor("the search index", async () => (await found()) === (ocr ? 3 : 2), timeoutMs / 3);
    const metrics = await (await fetch(`${cluster.origin}/metrics`)).text();
    console.log(`Peak: ${Math.round(peakBytes / mebibyte)} MiB`, metrics.match(/^holdfast_worker_memory.*/gm));
    expect(await group.killCount()).toBe(0);
    expect(await cluster.stop()).toBe(0);

    await group.setLimit(1024 * mebibyte);
    cluster = await startLocalCluster(options);
    expect(await preview(await signIn(cluster.origin), hugeId, "thumbnail")).toBe("shown");
    expect(await group.killCount()).toBe(0);
  },
);

import { createHash, randomBytes } from "node:crypto";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { Code, ConnectError } from "@connectrpc/connect";
import {
  canLimitMemory,
  CommandLine,
  createMemoryGroup,
  type EdgeClient,
  signIn,
  signInAsNewUser,
  smallestCluster,
  startLocalCluster,
  testUser,
  waitFor,
} from "@holdfast/tests-harness";
import { expect, it, onTestFinished } from "vitest";
import { ordinaryLargeFiles, panorama, type LargeFile } from "../../../packages/previews/src/testing/large-files.ts";

if (!canLimitMemory) console.log("skipped: a machine with 512 MiB (needs root, to create a control group)");

const mebibyte = 1024 * 1024;
const word = "lighthouse";
const timeoutMs = 30 * 60_000;

/** Repeats a request while the server answers that it is busy, as the web app does, but for at most ten minutes. */
async function patiently(send: () => Promise<Response>): Promise<Response> {
  for (const untilMs = performance.now() + 10 * 60_000; ;) {
    const response = await send();
    if (response.status !== 429 || performance.now() > untilMs) return response;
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

/** Returns "shown", or the message that says why there is no preview. */
async function preview(user: EdgeClient, entryId: bigint, what: string): Promise<string> {
  const headers = { Authorization: `Bearer ${user.token}` };
  const response = await patiently(() => fetch(`${user.origin}/api/v1/files/${entryId}/${what}`, { headers }));
  const body = await response.text();
  return response.ok ? "shown" : (JSON.parse(body) as { message: string }).message;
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

/** Runs transfers, sign-ins and previews at the same time. Returns the outcomes of the two most demanding previews. */
async function previewUnderLoad(admin: EdgeClient, files: readonly LargeFile[], hugeId: bigint): Promise<string[]> {
  const users = await Promise.all(Array.from({ length: 4 }, () => signInAsNewUser(admin)));
  const large = randomBytes(125_000_000);
  const tasks = users.flatMap((user) => [() => uploadAndDownload(user, large), () => signInAgain(user)]);
  const letter = Buffer.from(`{\\rtf1 A letter about boat ${randomBytes(4).toString("hex")}.}`);
  const letterId = await store(admin, "letter.rtf", letter);
  const { pages } = await capabilitiesOf(admin);
  const previews = Promise.all(users.slice(0, 2).map((user) => previewAll(user, files)));
  const outcomes = Promise.all([
    preview(admin, hugeId, "thumbnail"),
    pages ? preview(admin, letterId, "pages") : "shown",
  ]);
  await underLoad(tasks, Promise.all([previews, outcomes]));
  expect((await previews).flat()).toEqual([]);

  // Indexing was put off during the transfers, and has to catch up automatically.
  const expectedCount = (await capabilitiesOf(admin)).ocr ? 3 : 2;
  for (const user of users.slice(0, 2)) {
    const isIndexed = async () => (await user.drive.search({ text: word })).entries.length === expectedCount;
    await waitFor("the search index", isIndexed, 4 * 60_000);
  }
  return outcomes;
}

async function capabilitiesOf({ origin, token }: EdgeClient): Promise<{ pages: boolean; ocr: boolean }> {
  const response = await fetch(`${origin}/api/v1/capabilities`, { headers: { Authorization: `Bearer ${token}` } });
  return (await response.json()) as { pages: boolean; ocr: boolean };
}

it.skipIf(!canLimitMemory)(
  "with 512 MiB and 1 GiB, previews and indexing finish during transfers and sign-ins, and the kernel kills nothing",
  { timeout: timeoutMs },
  async () => {
    const [files, huge] = [await ordinaryLargeFiles(word), await panorama()];
    const dataPath = await mkdtemp(path.join(tmpdir(), "holdfast-memory-"));
    onTestFinished(() => rm(dataPath, { recursive: true, force: true }));
    // The first start in a checkout builds the web app, which needs more memory than running it.
    await (await startLocalCluster({ flags: smallestCluster })).destroy();
    await using group = await createMemoryGroup(512 * mebibyte);
    let hugeId: bigint | undefined;

    // The panorama does not fit into 512 MiB. That failure has to be forgotten when the limit is raised.
    for (const [limitMebibytes, hugeOutcome] of [
      [512, /^The server .* 512 MiB of memory/],
      [1024, "shown"],
    ] as const) {
      const startedMs = performance.now();
      await group.setLimit(limitMebibytes * mebibyte);
      const environment = { HOLDFAST_OCR: "auto" };
      const cluster = await startLocalCluster({ dataPath, wrapper: group.wrapper, environment });
      await using cleanup = new AsyncDisposableStack();
      cleanup.defer(() => cluster.destroy());
      let peakBytes = 0;
      const sample = async () => (peakBytes = Math.max(peakBytes, await group.anonymousBytes()));
      const sampling = setInterval(() => void sample(), 10);
      cleanup.defer(() => clearInterval(sampling));

      const admin = await signIn(cluster.origin);
      hugeId ??= await store(admin, "panorama.jpg", huge);
      const outcomes = await previewUnderLoad(admin, files, hugeId);
      const metrics = await (await fetch(`${cluster.origin}/metrics`)).text();
      const seconds = Math.round((performance.now() - startedMs) / 1000);
      const summary = `${limitMebibytes} MiB: ${seconds} s, peak ${Math.round(peakBytes / mebibyte)} MiB`;
      console.log(summary, metrics.match(/^holdfast_worker_memory.*/gm));
      expect(outcomes).toEqual([expect.stringMatching(hugeOutcome), "shown"]);
      expect(await group.killCount()).toBe(0);
      expect(await cluster.stop()).toBe(0);
    }
  },
);

/** Backs up the cluster to a folder, verifies the backup, and restores the administrator's large file from it. */
async function runOffsiteJobs({ origin, token }: EdgeClient, folder: string): Promise<void> {
  const run = async (line: string): Promise<string> => {
    const environment = { HOLDFAST_SERVER: origin, HOLDFAST_TOKEN: token };
    const { code, stdout, stderr } = await new CommandLine(folder).run(["admin", ...line.split(" ")], { environment });
    expect(code, `${line}: ${stderr}`).toBe(0);
    return String(stdout);
  };
  await run(`offsite add usb ${folder}/backup --every off`);
  await run("offsite run usb");
  await run("offsite verify usb --full");
  await run(`offsite restore usb ${testUser.email} /large.bin`);
  // A job whose process is killed is repeated, so its command still succeeds.
  expect(await run("events --kind failure")).not.toContain("was interrupted");
}

it.skipIf(!canLimitMemory)(
  "with 512 MiB, off-site jobs finish during transfers, sign-ins and previews, and the kernel kills nothing",
  { timeout: timeoutMs },
  async () => {
    const [large, huge] = [randomBytes(125_000_000), await panorama()];
    const folder = await mkdtemp(path.join(tmpdir(), "holdfast-memory-"));
    onTestFinished(() => rm(folder, { recursive: true, force: true }));
    await using group = await createMemoryGroup(512 * mebibyte);
    const cluster = await startLocalCluster({ wrapper: group.wrapper });
    await using cleanup = new AsyncDisposableStack();
    cleanup.defer(() => cluster.destroy());

    const admin = await signIn(cluster.origin);
    await store(admin, "large.bin", large);
    const users = await Promise.all(Array.from({ length: 4 }, () => signInAsNewUser(admin)));
    const tasks = users.flatMap((user) => [() => uploadAndDownload(user, large), () => signInAgain(user)]);
    // This worker takes all the memory that it can get. The random suffix keeps its failure from being cached.
    const previewHuge = async () =>
      preview(admin, await store(admin, "panorama.jpg", Buffer.concat([huge, randomBytes(8)])), "thumbnail");
    await underLoad([...tasks, previewHuge], runOffsiteJobs(admin, folder));
    expect(await group.killCount()).toBe(0);
  },
);

import { once } from "node:events";
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { create } from "@bufbuild/protobuf";
import { HoldfastError } from "@holdfast/base";
import { FetchLabelsResponseSchema } from "@holdfast/proto/machines/v1/machines";
import { expect, it, onTestFinished, vi } from "vitest";
import type { LeaderLink, RecoveryPosition } from "../leader-link.ts";
import { RecoveryRecordStore } from "./recovery-records.ts";

/** A store in a new data folder, whose leader lists changes as text such as "[1-2]". */
async function openStore(fetchBackup: LeaderLink["fetchBackup"] = async function* () {}) {
  const dataPath = await mkdtemp(path.join(tmpdir(), "holdfast-labels-"));
  const nodePath = path.join(dataPath, "node-1");
  await mkdir(nodePath);
  await writeFile(path.join(nodePath, "node.json"), "{}");
  const leader = { lastChange: 1, listing: Promise.resolve(), listingCount: 0, recorded: 0, events: new EventTarget() };
  async function* fetchLabels({ changeNumber }: RecoveryPosition) {
    const through = leader.lastChange;
    if (changeNumber === undefined) {
      leader.listingCount++;
      await leader.listing;
    }
    const text = changeNumber === through ? "" : `[${changeNumber ?? "all"}-${through}]`;
    const reached = { throughVersionId: 1n, throughChangeNumber: BigInt(through), hasRows: true };
    yield create(FetchLabelsResponseSchema, { ...reached, data: Buffer.from(text) });
  }
  const awaitRevocation: LeaderLink["awaitRevocation"] = async ({ changeNumber }, signal) => {
    leader.recorded = changeNumber;
    await once(leader.events, "revocation", { signal });
  };
  const link = { fetchLabels, awaitRevocation, fetchBackup };
  const records = new RecoveryRecordStore(dataPath, link, expect.unreachable);
  const stopping = new AbortController();
  onTestFinished(async () => {
    stopping.abort();
    await records.stop();
    await rm(dataPath, { recursive: true });
  });
  const read = (name: string) => readFile(path.join(nodePath, name), "utf8");
  return { nodePath, leader, records, read, signal: stopping.signal };
}

it("appends changes during a slow rewrite, and includes them in the new file", async () => {
  const { leader, records, read, signal } = await openStore();
  let index = 0n;
  const untilFileIs = (text: string, recipient: string) =>
    vi.waitFor(async () => {
      records.onAnswer({ index: ++index, recipient, idFloor: 0 }, signal);
      expect(await read("labels/files")).toBe(text);
      expect(leader.listingCount).toBe(recipient === "" ? 1 : 2);
    }, 20_000);
  await untilFileIs("[all-1]", "");

  const slow = Promise.withResolvers<void>();
  leader.listing = slow.promise;
  // A new backup key triggers a rewrite.
  await untilFileIs("[all-1]", "new key");
  leader.lastChange = 2;
  await untilFileIs("[all-1][1-2]", "new key");
  leader.lastChange = 3;
  await untilFileIs("[all-1][1-2][2-3]", "new key");
  slow.resolve();
  await untilFileIs("[all-1][1-3]", "new key");
});

it("appends a revocation without waiting for the next report, and then tells the leader", async () => {
  const { leader, records, read, signal } = await openStore();
  records.onAnswer({ index: 1n, recipient: "", idFloor: 0 }, signal);
  await vi.waitFor(() => expect(leader.recorded).toBe(1), 20_000);
  leader.lastChange = 2;
  leader.events.dispatchEvent(new Event("revocation"));
  await vi.waitFor(() => expect(leader.recorded).toBe(2), 20_000);
  expect(await read("labels/files")).toBe("[all-1][1-2]");
});

it("leaves no unfinished file if the leader fails while it sends the keys", async () => {
  const { nodePath, records, signal } = await openStore(async function* () {
    yield Buffer.from("the first part");
    throw new HoldfastError("unavailable", "The leader is stopping.");
  });
  records.onAnswer({ index: 1n, recipient: "key", idFloor: 0 }, signal);
  await records.stop();
  expect(await readdir(path.join(nodePath, "labels"))).toEqual([]);
});

it("keeps the records from before a recovery although their position.json is damaged", async () => {
  const { nodePath, records, read, signal } = await openStore();
  await mkdir(path.join(nodePath, "labels"));
  await writeFile(path.join(nodePath, "labels/files"), "earlier");
  await writeFile(path.join(nodePath, "labels/position.json"), '{"sizeBy');
  records.onAnswer({ index: 1n, recipient: "", idFloor: 1000 }, signal);
  await vi.waitFor(async () => expect(await read("labels/files")).toBe("[all-1]"), 20_000);
  const kept = (await readdir(nodePath)).filter((name) => name.startsWith("labels-before-"));
  expect(await Promise.all(kept.map((name) => read(`${name}/files`)))).toEqual(["earlier"]);
});

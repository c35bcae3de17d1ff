import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { create } from "@bufbuild/protobuf";
import { FetchLabelsResponseSchema } from "@holdfast/proto/machines/v1/machines";
import { expect, it, onTestFinished, vi } from "vitest";
import type { RecoveryPosition } from "../leader-link.ts";
import { RecoveryRecordStore } from "./recovery-records.ts";

it("appends changes while a rewrite takes long, and the new file has them too", async () => {
  const dataPath = await mkdtemp(path.join(tmpdir(), "holdfast-labels-"));
  onTestFinished(() => rm(dataPath, { recursive: true }));
  await mkdir(path.join(dataPath, "node-1"));
  await writeFile(path.join(dataPath, "node-1/node.json"), "{}");
  const leader = { lastChange: 1, listing: Promise.resolve(), listingCount: 0 };
  async function* fetchLabels({ changeNumber }: RecoveryPosition) {
    const through = leader.lastChange;
    if (changeNumber === undefined) {
      leader.listingCount++;
      await leader.listing;
    }
    const text = changeNumber === through ? "" : `[${changeNumber ?? "all"}-${through}]`;
    const reached = { throughVersionId: 1n, throughChangeNumber: BigInt(through) };
    yield create(FetchLabelsResponseSchema, { ...reached, data: Buffer.from(text) });
  }
  const records = new RecoveryRecordStore(
    dataPath,
    { fetchLabels, fetchBackup: async function* () {} },
    expect.unreachable,
  );
  let index = 0n;
  const untilFileIs = (text: string, recipient: string) =>
    vi.waitFor(async () => {
      records.onAnswer({ index: ++index, recipient, idFloor: 0 }, new AbortController().signal);
      expect(await readFile(path.join(dataPath, "node-1/labels/files"), "utf8")).toBe(text);
      expect(leader.listingCount).toBe(recipient === "" ? 1 : 2);
    }, 20_000);
  await untilFileIs("[all-1]", "");

  const slow = Promise.withResolvers<void>();
  leader.listing = slow.promise;
  // A new key for backups makes a rewrite due.
  await untilFileIs("[all-1]", "new key");
  leader.lastChange = 2;
  await untilFileIs("[all-1][1-2]", "new key");
  leader.lastChange = 3;
  await untilFileIs("[all-1][1-2][2-3]", "new key");
  slow.resolve();
  await untilFileIs("[all-1][1-3]", "new key");
  await records.stop();
});

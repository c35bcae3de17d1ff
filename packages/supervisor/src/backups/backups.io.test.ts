import { mkdtemp, readdir, rm, stat, truncate } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { dayMs, metadataBackupName, minuteMs } from "@holdfast/base";
import { expect, it, onTestFinished, vi } from "vitest";
import { Backups } from "./backups.ts";

/** Returns a running machine's backups after two days. `pass` advances the time, and lets the machine do what is due. */
async function withTwoBackups() {
  const dataPath = await mkdtemp(path.join(tmpdir(), "holdfast-backups-"));
  vi.useFakeTimers({ toFake: ["Date", "performance"] });
  onTestFinished(async () => {
    vi.useRealTimers();
    await rm(dataPath, { recursive: true });
  });
  const fetch = async function* () {
    for (const isBlock of [true, false]) yield { data: new Uint8Array(100), isBlock };
  };
  const backups = new Backups({ dataPath, intervalMs: dayMs, isKeyNew: false, fetch, report: () => undefined });
  await backups.settled();
  const pass = async (durationMs: number): Promise<void> => {
    vi.advanceTimersByTime(durationMs);
    for (let count = 0; count < 2; count++) {
      await backups.onAnswer({ recipient: "age1", mayMakeKey: false }, new AbortController().signal);
      await backups.settled();
    }
  };
  for (const durationMs of [minuteMs, dayMs, minuteMs]) await pass(durationMs);
  const folder = path.join(dataPath, "backups");
  const list = async () => (await readdir(folder)).sort().map((name) => path.join(folder, name));
  return { backups, pass, folder, list };
}

it("deleted backups are replaced within a minute", async () => {
  const { pass, folder, list } = await withTwoBackups();
  await rm(folder, { recursive: true });
  await pass(minuteMs);
  expect(await list()).toHaveLength(1);
});

it("a shared block that is damaged is repaired in all backups, and is not reused", async () => {
  const { backups, pass, list } = await withTwoBackups();
  const [oldest = ""] = await list();
  const [name = ""] = await readdir(path.join(oldest, "blocks"));
  await truncate(path.join(oldest, "blocks", name), 50);
  await pass(dayMs);
  expect((await backups.condition()).damagedBackups).toHaveLength(1);
  for (let count = 0; count < 3; count++) await pass(minuteMs);
  expect(await backups.condition()).toMatchObject({ damagedBackups: [], backupFailure: "" });
  const files = await Promise.all((await list()).map((folder) => stat(path.join(folder, "blocks", name))));
  expect(files).toMatchObject([2, 2, 1].map((nlink) => ({ nlink, size: 100 })));
});

it.each([
  ["an older backup is reported", 0, 2],
  ["the newest backup is reported, and another backup is created", 1, 3],
])("damage in %s", async (_, position, count) => {
  const { backups, pass, list } = await withTwoBackups();
  const damaged = (await list())[position] ?? "";
  await truncate(path.join(damaged, metadataBackupName), 50);
  await pass(minuteMs);
  expect(await backups.condition()).toMatchObject({ damagedBackups: [damaged], backupFailure: "" });
  expect(await list()).toHaveLength(count);
});

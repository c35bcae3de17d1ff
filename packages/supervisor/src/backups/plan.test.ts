import { expect, it } from "vitest";
import { backupName, backupTimeMs, isBackupRecent, planPruning } from "./plan.ts";

const dayMs = 86_400_000;

it("keeps seven daily backups and five weekly backups", () => {
  const kept = new Set<number>();
  for (let day = 0; day < 100; day++) {
    kept.add(day * dayMs);
    for (const atMs of planPruning([...kept])) kept.delete(atMs);
  }
  expect([...kept].map((atMs) => atMs / dayMs)).toEqual([70, 77, 84, 91, 93, 94, 95, 96, 97, 98, 99]);
});

it("recognises only its own backup names, so that other folders are never deleted", () => {
  expect([backupName(dayMs), "2026-12-25", "monday", "1"].map(backupTimeMs)).toEqual([
    dayMs,
    undefined,
    undefined,
    undefined,
  ]);
});

it("renews a daily backup at midnight, and any other backup when its interval has passed", () => {
  const isRecentAt = (day: number, intervalMs: number) => isBackupRecent(0.9 * dayMs, day * dayMs, intervalMs);
  expect([0.8, 0.99, 1].map((day) => isRecentAt(day, dayMs))).toEqual([false, true, false]);
  expect([1, 1.5].map((day) => isRecentAt(day, dayMs / 2))).toEqual([true, false]);
});

import { expect, test } from "vitest";
import { Crashes } from "./crashes.ts";

const killed = { name: "node-2", reason: "signal SIGKILL", isRestarted: true };

test("a crash is reported until the leader has answered, and a crash during the report is not lost", () => {
  const crashes = new Crashes(100);
  crashes.note(killed, 0);
  crashes.unreported(500);
  const report = crashes.unreported(1500);
  expect(report.crashes).toEqual([{ ...killed, crashId: 100n, count: 1, ageMs: 1500n }]);
  crashes.note({ ...killed, name: "master-1" }, 1600);
  report.confirm();
  expect(crashes.unreported(2500).crashes).toMatchObject([{ name: "master-1", crashId: 101n }]);
});

test("a process that crashes every second for an hour is reported 24 times, with all its crashes counted", () => {
  const crashes = new Crashes(1);
  const counts: number[] = [];
  for (let second = 0; second <= 3600; second++) {
    if (second < 3600) crashes.note(killed, second * 1000);
    const report = crashes.unreported(second * 1000);
    counts.push(...report.crashes.map(({ count = 0 }) => count));
    report.confirm();
  }
  expect(counts).toEqual(Array.from({ length: 6 }, () => [1, 1, 1, 597]).flat());
});

import { expect, test } from "vitest";
import type { Sample } from "./ordinary-account.ts";
import { judge, type Results } from "./verdict.ts";

const samples = (shortMs: number, largeMs: number): Sample[] => [
  { kind: "search", durationMs: shortMs },
  { kind: "upload 20 MB", durationMs: largeMs },
];
const atTheGoals: Results = { quiet: samples(10, 500), noisy: samples(30, 1500), growthMebibytes: 300 };

test.each<[string, Partial<Results>, boolean]>([
  ["results exactly at the goals pass", {}, true],
  ["large transfers do not hide slow short requests", { noisy: samples(31, 500) }, false],
  ["slow large transfers miss the goal", { noisy: samples(10, 1501) }, false],
  ["a noisy phase without requests misses the goal", { noisy: [] }, false],
  [
    "one failure misses the goal",
    { noisy: [...samples(1, 1), { kind: "search", durationMs: 1, failure: "429" }] },
    false,
  ],
  ["too much memory misses the goal", { growthMebibytes: 301 }, false],
])("%s", (_name, change, areGoalsMet) => {
  expect(judge({ ...atTheGoals, ...change }).areGoalsMet).toBe(areGoalsMet);
});

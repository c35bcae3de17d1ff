import { expect, test } from "vitest";
import { RecentDigests } from "./recent-digests.ts";

test("records a digest at each compared index, even if Raft's own entry has that index", () => {
  let index = 0;
  const digests = new RecentDigests(() => ({ index, digest: Uint8Array.of(index % 100) }));
  for (const nextIndex of [63, 64, 65, 126, 131, 132]) {
    digests.note(index, nextIndex);
    index = nextIndex;
  }
  expect(digests.list().map((one) => `${one.index}: ${one.digest[0]}`)).toEqual(["64: 64", "128: 26", "132: 32"]);
  digests.forget();
  expect(digests.list()).toHaveLength(1);
});

test("keeps only the most recent digests", () => {
  const digests = new RecentDigests(() => ({ index: 0, digest: new Uint8Array() }));
  for (let index = 0; index < 10_000; index++) digests.note(index, index + 1);
  expect([digests.list().length, digests.list().at(-2)?.index]).toEqual([65, 9984]);
});

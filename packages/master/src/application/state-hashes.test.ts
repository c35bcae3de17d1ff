import { expect, test } from "vitest";
import { StateHashes } from "./state-hashes.ts";

const hash = (value: number): Uint8Array => new Uint8Array(32).fill(value);

test("records the same indexes however entries were batched, and only indexes that were passed", () => {
  const hashes = new StateHashes(() => ({ index: 0, stateHash: new Uint8Array() }));
  // The node starts at 30, so the hash at 0 is unknown.
  for (let index = 30; index < 64; index++) hashes.note({ appliedIndex: index, stateHash: hash(index) }, index + 1);
  expect(hashes.list()).toEqual([]);
  // The entries 64 to 69 contain no application data.
  hashes.note({ appliedIndex: 63, stateHash: hash(63) }, 70);
  expect(hashes.list()).toEqual([{ index: 64, stateHash: hash(63) }]);
  hashes.note({ appliedIndex: 69, stateHash: hash(63) }, 70);
  // Jumps over several indexes: only the newest is recorded.
  hashes.note({ appliedIndex: 70, stateHash: hash(70) }, 200);
  expect(hashes.list().map(({ index }) => index)).toEqual([64, 192]);
  // A snapshot replaced the entries 200 to 300.
  hashes.forget();
  hashes.note({ appliedIndex: 330, stateHash: hash(3) }, 331);
  expect(hashes.list()).toEqual([]);
});

test("keeps a limited number, the newest", () => {
  const hashes = new StateHashes(() => ({ index: 0, stateHash: new Uint8Array() }));
  for (let index = 0; index < 10_000; index++) hashes.note({ appliedIndex: index, stateHash: hash(1) }, index + 1);
  expect(hashes.list()).toHaveLength(64);
  expect(hashes.list().at(-1)?.index).toBe(9984);
});

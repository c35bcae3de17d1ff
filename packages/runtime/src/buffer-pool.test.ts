import { expect, it } from "vitest";
import { isAligned } from "./aligned-memory.ts";
import { copyToBuffer, holdBuffer, moveHold, releaseBuffer, takeBuffer } from "./buffer-pool.ts";

const lengthBytes = 100_000;
const filled = (byte: number) => new Uint8Array(lengthBytes).fill(byte);

it("reuses a buffer after its last hold, and empties all earlier views", () => {
  const first = takeBuffer(lengthBytes).fill(1);
  const [second, view] = [holdBuffer(first), first.subarray()];
  for (const released of [first, first, view]) releaseBuffer(released);
  expect(second).toEqual(filled(1));
  releaseBuffer(moveHold(second, second.subarray(1)));
  const next = takeBuffer(lengthBytes);
  expect(next).toEqual(filled(0xdb));
  expect(isAligned(next)).toBe(true);
  expect([first, second, view].map(({ length }) => length)).toEqual([0, 0, 0]);
});

it("ignores a late release of a buffer that has a new user", () => {
  const first = takeBuffer(lengthBytes);
  releaseBuffer(first);
  const next = takeBuffer(lengthBytes).fill(2);
  releaseBuffer(first);
  expect(next).toEqual(filled(2));
});

it("returns no old data after parts that are too short", () => {
  expect(copyToBuffer([Uint8Array.of(1), Uint8Array.of(2)], lengthBytes)).toEqual(Uint8Array.of(1, 2));
});

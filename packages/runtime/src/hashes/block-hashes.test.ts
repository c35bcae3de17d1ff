import { createHash } from "node:crypto";
import { sumOf, toHex } from "@holdfast/base";
import fc from "fast-check";
import { expect, test } from "vitest";
import { hashBlocks } from "./block-hashes.ts";

const noise = (seed: number, outputLength: number) =>
  createHash("shake128", { outputLength }).update(String(seed)).digest();
const sizeBytes = 400_000;
const runs = { numRuns: 20 };

test("the boundaries and hashes are those that the documentation describes", async () => {
  const blocks = await hashBlocks([noise(0, 40_000)]);
  expect(blocks.map(({ lengthBytes }) => lengthBytes)).toMatchInlineSnapshot(`
    [
      17731,
      4298,
      5586,
      3171,
      5590,
      3624,
    ]
  `);
  // This is the start of the BLAKE3 of a single zero byte, from the algorithm's test vectors.
  const [zero] = await hashBlocks([Uint8Array.of(0)]);
  expect(zero && toHex(zero.hash)).toBe("2d3adedff11b61f14c886e35afa03673");
});

test("blocks cover the content within their size limits, wherever its pieces end", async () => {
  const property = fc.asyncProperty(fc.nat(), fc.array(fc.nat(sizeBytes)), async (seed, cuts) => {
    const bytes = noise(seed, sizeBytes).fill(seed, 100_000, 250_000);
    const starts = [0, ...cuts.toSorted((one, other) => one - other)];
    const blocks = await hashBlocks(starts.map((start, number) => bytes.subarray(start, starts[number + 1])));
    expect(blocks).toEqual(await hashBlocks([bytes]));
    expect(sumOf(blocks, ({ lengthBytes }) => lengthBytes)).toBe(sizeBytes);
    expect(blocks.slice(0, -1).every(({ lengthBytes }) => lengthBytes > 2048 && lengthBytes <= 65_536)).toBe(true);
  });
  await fc.assert(property, runs);
});

test("an edit changes only the blocks near it", async () => {
  const property = fc.asyncProperty(fc.nat(), fc.nat(sizeBytes), fc.nat(1000), async (seed, at, addedBytes) => {
    const bytes = noise(seed, sizeBytes);
    const known = new Set((await hashBlocks([bytes])).map(({ hash }) => toHex(hash)));
    const edited = await hashBlocks([bytes.subarray(0, at), noise(-1, addedBytes), bytes.subarray(at + 100)]);
    expect(edited.filter(({ hash }) => !known.has(toHex(hash))).length).toBeLessThan(15);
  });
  await fc.assert(property, runs);
});

import fc from "fast-check";
import { expect, test } from "vitest";
import {
  endOfRange,
  gapsBetween,
  sliceRanges,
  wholeChunksOf,
  withOffsets,
  type ByteRange,
} from "../bytes/byte-range.ts";
import { sumOf } from "../sum-of.ts";
import { chooseSamples, matchBlocks, mergeMatches } from "./matches.ts";
import { planParts, segmentsOfPart } from "./plan.ts";
import { deltaLimits, formatSegments, isStoredRange, parseSegments } from "./segments.ts";

const range = fc.record({ offsetBytes: fc.nat(60), lengthBytes: fc.integer({ min: 1, max: 40 }) });
const offsetsOf = (ranges: readonly ByteRange[]) =>
  ranges.flatMap(({ offsetBytes, lengthBytes }) =>
    Array.from({ length: lengthBytes }, (_none, step) => offsetBytes + step),
  );
const textAt = (text: string, one: ByteRange) => text.slice(one.offsetBytes, endOfRange(one));

test("gaps cover exactly the bytes that no range covers", () => {
  fc.assert(
    fc.property(fc.array(range), (ranges) => {
      const covered = new Set(offsetsOf(ranges));
      const uncovered = offsetsOf([{ offsetBytes: 0, lengthBytes: 100 }]).filter((offset) => !covered.has(offset));
      expect(offsetsOf(gapsBetween(ranges, 100))).toEqual(uncovered);
    }),
  );
});

test("a slice of ranges has the same bytes as a slice of their concatenation", () => {
  fc.assert(
    fc.property(fc.array(range), range, (ranges, slice) => {
      expect(offsetsOf(sliceRanges(ranges, slice))).toEqual(
        offsetsOf(ranges).slice(slice.offsetBytes, endOfRange(slice)),
      );
    }),
  );
});

test("merged matches are in order, cover the same bytes once, and invent no pair of offsets", () => {
  const match = fc
    .tuple(range, fc.nat(2))
    .map(([one, shift]) => ({ ...one, baseOffsetBytes: one.offsetBytes + shift }));
  fc.assert(
    fc.property(fc.array(match), (matches) => {
      const pairsOf = (some: typeof matches) =>
        some.flatMap((one) => offsetsOf([one]).map((offset) => `${offset}:${one.baseOffsetBytes - one.offsetBytes}`));
      const merged = mergeMatches(matches);
      expect(offsetsOf(merged)).toEqual([...new Set(offsetsOf(matches))].toSorted((one, other) => one - other));
      expect(pairsOf(matches)).toEqual(expect.arrayContaining(pairsOf(merged)));
    }),
  );
});

/** A file whose blocks are words. */
const words = fc.array(fc.stringMatching(/^[ab]{1,3}$/), { minLength: 1, maxLength: 600, size: "max" });
const blocksOf = (all: readonly string[]) => withOffsets(all.map((hash) => ({ hash, lengthBytes: hash.length })));

test("the parts of an upload rebuild the file within the limits of a request", () => {
  fc.assert(
    fc.property(words, words, fc.integer({ min: 1, max: 2000 }), (baseWords, targetWords, partSizeBytes) => {
      const [base, target, baseChunks] = [baseWords.join(""), targetWords.join(""), blocksOf(baseWords)];
      const matches = mergeMatches(matchBlocks(baseChunks, blocksOf(targetWords)));
      const known = targetWords.filter((word) => baseWords.includes(word));
      expect(sumOf(matches, ({ lengthBytes }) => lengthBytes)).toBe(known.join("").length);
      let rebuilt = "";
      for (const part of planParts({ sizeBytes: target.length, matches, baseChunks }, partSizeBytes)) {
        expect([part.offsetBytes, part.lengthBytes <= partSizeBytes]).toEqual([rebuilt.length, true]);
        for (const segment of parseSegments(formatSegments(segmentsOfPart(matches, part))) ?? [])
          rebuilt += isStoredRange(segment)
            ? textAt(base, segment)
            : textAt(target, { ...segment, offsetBytes: rebuilt.length });
      }
      expect(rebuilt).toBe(target);
    }),
  );
});

test("an unchanged file is one match, even if its blocks repeat", () => {
  fc.assert(fc.property(words, (all) => mergeMatches(matchBlocks(blocksOf(all), blocksOf(all))).length === 1));
});

test("an edit rewrites only the chunks near it, and many edits do not shrink the chunks", () => {
  const [chunkBytes, partSizeBytes] = [100, 200];
  const edit = fc.record({ position: fc.nat(), removedBytes: fc.nat(30), addedBytes: fc.integer({ min: 1, max: 30 }) });
  fc.assert(
    fc.property(fc.array(edit, { minLength: 50, maxLength: 100 }), (edits) => {
      let baseChunks = Array.from({ length: 40 }, () => ({ lengthBytes: chunkBytes }));
      for (const { position, removedBytes, addedBytes } of edits) {
        const baseBytes = sumOf(baseChunks, ({ lengthBytes }) => lengthBytes);
        const at = 1 + (position % (baseBytes - removedBytes - 1));
        const matches = [
          { offsetBytes: 0, lengthBytes: at, baseOffsetBytes: 0 },
          {
            offsetBytes: at + addedBytes,
            lengthBytes: baseBytes - at - removedBytes,
            baseOffsetBytes: at + removedBytes,
          },
        ];
        const parts = planParts(
          { sizeBytes: baseBytes - removedBytes + addedBytes, matches, baseChunks },
          partSizeBytes,
        );
        let rewrittenBytes = 0;
        const before = baseChunks;
        baseChunks = parts.flatMap((part) => {
          const [only, second] = segmentsOfPart(matches, part);
          const shared = only && !second && isStoredRange(only) ? wholeChunksOf(before, only) : undefined;
          if (shared !== undefined) return shared.chunks;
          rewrittenBytes += part.lengthBytes;
          const lengths = [Math.min(part.lengthBytes, chunkBytes), part.lengthBytes - chunkBytes];
          return lengths.filter((length) => length > 0).map((lengthBytes) => ({ lengthBytes }));
        });
        expect(rewrittenBytes).toBeLessThan(4 * chunkBytes);
        const areShort = baseChunks.map(({ lengthBytes }) => lengthBytes < chunkBytes / 2);
        expect(areShort.join()).not.toContain("true,true");
      }
    }),
    { numRuns: 20 },
  );
});

test("samples are few, lie within their files, and include the first and the last bytes", () => {
  const size = fc.integer({ min: 300_000, max: 2 ** 36 });
  fc.assert(
    fc.property(size, size, (sizeBytes, otherSizeBytes) => {
      const { samples, searched } = chooseSamples([{ offsetBytes: 0, lengthBytes: sizeBytes }], {
        sizeBytes,
        otherSizeBytes,
      });
      expect(samples[0]?.offsetBytes).toBe(0);
      expect(sizeBytes - Math.max(...samples.map(endOfRange))).toBeOneOf([0, 1, 2, 3, 4, 5, 6]);
      expect(searched.every((one) => one.offsetBytes >= 0 && endOfRange(one) <= otherSizeBytes)).toBe(true);
      expect(sumOf([...samples, ...searched], ({ lengthBytes }) => lengthBytes)).toBeLessThanOrEqual(22 * 2 ** 20);
    }),
  );
});

test.each(["", "0", "5-4", "1,", "-1", "1-2-3", "1e3", " 1", "9".repeat(14), "1,".repeat(deltaLimits.segmentsMax) + 1])(
  "the segments %j are refused",
  (text) => expect(parseSegments(text)).toBeUndefined(),
);

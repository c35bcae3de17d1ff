import { inject, test } from "vitest";
import { checkRewindOfSeed } from "./check-rewind.ts";

const [partCount, historiesOfPart] = [30, 1000];

test.each(Array.from({ length: partCount }, (_, part) => part))("random histories, part %i of 30", (part) => {
  const firstSeed = (Math.abs(inject("seed")) % 1_000_000) + part * historiesOfPart;
  for (let seed = firstSeed; seed < firstSeed + historiesOfPart; seed++) checkRewindOfSeed(seed);
});

import { expect, test } from "vitest";
import { bestFirst, type Rank } from "./core/ranking.ts";
import { hitBatches } from "./hit-batches.ts";

test("the hits of all owners come once and in order, and each is fetched once", async () => {
  // The first owner has all the best hits. The hits of the next two owners are interleaved. The fourth owner has
  // exactly enough hits to fill the first batch, and the last owner has none.
  const scores = [(at: number) => 9 - (at % 2), (at: number) => at % 7, (at: number) => at % 5, () => 3, () => 0];
  const byOwner = [900, 1500, 1500, 250, 0].map((length, ownerId) =>
    Array.from({ length }, (_, at) => ({
      entryId: 5 * at + ownerId,
      versionId: 1,
      score: scores[ownerId]?.(at) ?? 0,
    })).sort(bestFirst),
  );
  let fetchedCount = 0;
  const ask = async (ownerId: number, last: Rank, limit: number) => {
    const hits = (byOwner[ownerId] ?? []).filter((hit) => bestFirst(last, hit) < 0).slice(0, limit);
    fetchedCount += hits.length;
    return hits;
  };
  const { signal } = new AbortController();
  const after = { score: 9, entryId: 4000 };
  const batches: Rank[][] = [];
  for await (const batch of hitBatches(ask, { ownerIds: byOwner.keys(), after, signal })) batches.push(batch);
  const expected = byOwner.flat().filter((hit) => bestFirst(after, hit) < 0);
  const idsOf = (hits: readonly Rank[]) => hits.map(({ entryId }) => entryId).join();
  expect(idsOf(batches.flat())).toBe(idsOf(expected.sort(bestFirst)));
  expect(fetchedCount).toBe(expected.length);
});

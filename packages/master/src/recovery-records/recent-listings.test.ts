import { expect, test } from "vitest";
import type { RecoveryPosition } from "./list-records.ts";
import { RecentListings } from "./recent-listings.ts";

/** A leader whose records are the ids of its versions. */
function startLeader() {
  const listings = new RecentListings();
  const leader = { versionId: 0, readCount: 0, failingId: 0, fetch };
  function* read(afterId: number, throughId: number) {
    for (let id = afterId + 1; id <= throughId; id++) {
      if (id === leader.failingId) throw new Error("cancelled");
      leader.readCount++;
      yield new TextEncoder().encode(String(id));
    }
  }
  async function list(from: RecoveryPosition) {
    const to = { versionId: leader.versionId, changeNumber: 0, needsFullListing: false };
    return { to, records: read(from.versionId, to.versionId) };
  }
  async function fetch(versionId: number): Promise<number[]> {
    const { records } = await listings.after({ versionId, changeNumber: 0 }, list);
    const ids: number[] = [];
    for await (const record of records) ids.push(Number(new TextDecoder().decode(record)));
    return ids;
  }
  return leader;
}

test("every machine gets all records up to now, and each is read once", async () => {
  const leader = startLeader();
  leader.versionId = 2;
  expect(await leader.fetch(0)).toEqual([1, 2]);
  leader.versionId = 3;
  expect(await Promise.all([leader.fetch(0), leader.fetch(2), leader.fetch(3)])).toEqual([[1, 2, 3], [3], []]);
  expect(await leader.fetch(0)).toEqual([1, 2, 3]);
  expect(leader.readCount).toBe(3);
});

test("a listing that broke off is not passed on", async () => {
  const leader = Object.assign(startLeader(), { versionId: 3, failingId: 2 });
  await expect(leader.fetch(0)).rejects.toThrow("cancelled");
  leader.failingId = 0;
  expect(await leader.fetch(0)).toEqual([1, 2, 3]);
});

test.each([
  ["long", 1, 5000],
  ["old", 300, 1],
])("a listing that is too %s is read again", async (_, stepCount, stepLength) => {
  const leader = startLeader();
  for (let step = 0; step < stepCount; step++) {
    leader.versionId += stepLength;
    await leader.fetch(step * stepLength);
  }
  expect(await leader.fetch(0)).toHaveLength(leader.versionId);
  expect(leader.readCount).toBe(2 * leader.versionId);
});

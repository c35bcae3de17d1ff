import { describe, expect, it } from "vitest";
import { canary, plantedBugs } from "./bugs.ts";
import { find, search } from "./finders.ts";
import { scenarios } from "./scenarios.ts";

/** Maximum effort of each finder in this test. For medians over more seeds: `npm run raft:bug-bank`. */
const effort = { random: 400, explore: 300_000, vopr: 60, lease: 60, followerLease: 60, rest: 60, script: 1 } as const;

/**
 * Some bugs are found by very few seeds, so the search for each of these bugs starts at a seed that is known to find
 * it. If that seed stops working, the search continues with the following seeds.
 */
const firstSeeds: Readonly<Record<string, number>> = {
  longerLogWins: 67,
  leaseSurvivesSuspension: 8,
  leaseOutlivesHandover: 3,
  leaseFromAnswer: 11,
  leaseTooLong: 7,
  grantorIgnoresDrift: 4,
  grantOutlastsOwnLease: 10,
  grantorVotes: 11,
  membershipSurvivesSnapshot: 42,
};

describe("every planted historical bug is found", () => {
  for (const { name, about, finder } of [...plantedBugs, canary]) {
    it(`${name}: ${about}`, async () => {
      const found = await find(name, finder, { firstSeed: firstSeeds[name] ?? 1, effort: effort[finder] });
      expect(found?.message).toMatch(
        finder === "lease" || finder === "followerLease" ? /^stale read/ : finder === "rest" ? /^rest:/ : /./,
      );
    });
  }

  it("there are at least twenty", () => expect(plantedBugs.length).toBeGreaterThanOrEqual(20));
});

describe("without planted bugs nothing is found", () => {
  for (const [name, play] of Object.entries(scenarios)) it(name, () => play());

  it("by the finders", async () => {
    expect(await search("random", { firstSeed: 1, effort: 3 })).toBe(undefined);
    expect(await search("script", { firstSeed: 1 })).toBe(undefined);
  });
});

import { withPlanted } from "@holdfast/tests-defects";
import { runRandomly } from "../../src/testing/random-run.ts";
import type { ExploreBounds } from "../exhaustive/bounds.ts";
import { Explorer, ExploreViolation } from "../exhaustive/explorer.ts";
import { followerLeaseKinds, leaseKinds, type FollowerLeaseKind } from "../vopr/fault-plan.ts";
import { runVopr } from "../vopr/vopr-run.ts";
import { faultOfBug } from "./follower-lease-bugs.ts";
import type { FinderName } from "./planted-bug.ts";
import { scenarios } from "./scenarios.ts";

/** A successful search. */
export interface Found {
  /** Number of seeds or states until the failure. */
  readonly effort: number;
  /** The message of the violated invariant. */
  readonly message: string;
}

/** Maximum number of seeds or states. */
const effortMax: Readonly<Record<FinderName, number>> = {
  random: 2000,
  explore: 2_000_000,
  vopr: 200,
  lease: 200,
  followerLease: 200,
  rest: 200,
  script: 1,
};

/** The unit in which each finder's effort is measured. */
export const unitOf: Readonly<Record<FinderName, string>> = {
  random: "random seeds",
  explore: "states",
  vopr: "simulated seeds",
  lease: "simulated seeds",
  followerLease: "simulated seeds",
  rest: "simulated seeds",
  script: "scenario",
};

/** Where a search begins and how far it goes. */
interface Search {
  readonly firstSeed: number;
  readonly effort?: number;
  /** Limits the finder "followerLease" to one kind of fault. */
  readonly fault?: FollowerLeaseKind | undefined;
}

/** Searches for a planted bug, starting with the given seed. Returns undefined if the bug is not found. */
export function find(bug: string, finder: FinderName, options: Search): Promise<Found | undefined> {
  return withPlanted(bug, () => search(finder, { ...options, fault: faultOfBug[bug] }));
}

/** Searches without planting a bug. */
export async function search(finder: FinderName, options: Search): Promise<Found | undefined> {
  const limit = options.effort ?? effortMax[finder];
  if (finder === "explore") return explore(limit);
  if (finder === "script") return playScenarios();
  for (let tried = 1; tried <= limit; tried++) {
    const seed = options.firstSeed + tried - 1;
    const run = (): unknown => {
      if (finder === "random") return runRandomly({ seed, rounds: 500, hasMembershipChanges: seed % 2 === 0 });
      if (finder === "followerLease")
        return runVopr(seed, { kinds: options.fault ? [options.fault] : followerLeaseKinds });
      return runVopr(seed, finder === "lease" ? { kinds: leaseKinds } : { hasRests: finder === "rest" });
    };
    const found = await failureOf(run, tried);
    if (found !== undefined) return found;
  }
  return undefined;
}

async function failureOf(run: () => unknown, effort: number): Promise<Found | undefined> {
  try {
    await run();
    return undefined;
  } catch (error) {
    return { effort, message: error instanceof Error ? error.message : String(error) };
  }
}

const bounds: ExploreBounds = {
  timeouts: 2,
  proposals: 1,
  crashes: 1,
  heartbeats: 0,
  duplicates: 1,
  transfers: 0,
  hasPreVote: false,
};

function explore(statesMax: number): Found | undefined {
  try {
    new Explorer(bounds, statesMax).run();
    return undefined;
  } catch (error) {
    if (!(error instanceof ExploreViolation)) throw error;
    return { effort: error.statesBefore, message: error.message.split("\n")[0] ?? "" };
  }
}

/** The first scenario that fails. */
async function playScenarios(): Promise<Found | undefined> {
  let played = 0;
  for (const [name, play] of Object.entries(scenarios)) {
    played++;
    try {
      await play();
    } catch (error) {
      return { effort: played, message: `${name}: ${error instanceof Error ? error.message : String(error)}` };
    }
  }
  return undefined;
}

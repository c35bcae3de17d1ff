/** Compares ordinary changes with a build that does not record the history. */
import { randomBytes } from "node:crypto";
import { percentile, spread } from "@holdfast/tests-harness";
import type { Measurement } from "../measurement.ts";
import {
  clientCount,
  type Cost,
  costOf,
  createFolder,
  describeGoal,
  nameFiles,
  putInBatches,
  type Site,
  timeEach,
} from "./site.ts";

/** This build and the earlier one. */
type Sites = readonly [Site, Site];

/** Sends the requests of one round, and returns their durations in ms. */
type Turn = (round: number) => Promise<readonly number[]>;

interface Comparison {
  readonly what: string;
  readonly slowerPercentMax: number;
  readonly prepare: (site: Site) => Promise<Turn>;
}

/** The builds take many short turns, because the speed of a shared machine changes within seconds. */
const roundCount = 12;
const warmUpRoundCount = 3;

/** Measures uploads that are stored in the log, and uploads that are stored on the nodes. */
export async function compareUploads(sites: Sites, scale: number): Promise<readonly Measurement[]> {
  const measurements: Measurement[] = [];
  for (const [kibibytes, count] of [
    [1, 400],
    [16, 200],
  ] as const) {
    const prepare = async (site: Site): Promise<Turn> => {
      const parentId = await createFolder(site.owner, `${kibibytes} KiB`);
      const files = nameFiles(parentId, Math.ceil(count * scale));
      return (round) =>
        timeEach(site, files, (connection, { name }) =>
          site.device.upload(connection, String(parentId), `${round}-${name}`, [randomBytes(kibibytes * 1024)]),
        );
    };
    measurements.push(await compare(sites, { what: `uploads of ${kibibytes} KiB`, slowerPercentMax: 3, prepare }));
  }
  return measurements;
}

/** Measures renames. Each round renames the same files again, so their folder collects more and more departures. */
export function compareRenames(sites: Sites, scale: number): Promise<Measurement> {
  const prepare = async (site: Site): Promise<Turn> => {
    const names = nameFiles(await createFolder(site.owner, "renames"), Math.ceil(400 * scale));
    const files = await putInBatches(site, names, 100);
    return (round) =>
      timeEach(site, files, (connection, { entryId, name }) =>
        site.device.call(connection, "MoveEntry", { entryId: String(entryId), targetName: `${name}.${round}` }),
      );
  };
  return compare(sites, { what: "renames", slowerPercentMax: 15, prepare });
}

async function compare(sites: Sites, { what, slowerPercentMax, prepare }: Comparison): Promise<Measurement> {
  console.log(`rewind: ${what} ...`);
  const start = async (site: Site) => ({
    site,
    turn: await prepare(site),
    costs: [] as Cost[],
    durationsMs: [] as number[],
  });
  const runs = [await start(sites[0]), await start(sites[1])] as const;
  for (let round = 0; round < warmUpRoundCount + roundCount; round++)
    for (const { site, turn, costs, durationsMs } of round % 2 === 0 ? runs : runs.toReversed()) {
      let turnMs: readonly number[] = [];
      const cost = await costOf(site, async () => (turnMs = await turn(round)));
      if (round < warmUpRoundCount) continue;
      costs.push(cost);
      durationsMs.push(...turnMs);
    }
  const [own, earlier] = runs;
  const percents = own.costs.map(
    ({ durationMs }, round) => 100 * (durationMs / (earlier.costs[round]?.durationMs ?? 0) - 1),
  );
  const [low, median, high] = [percentile(percents, 0.25), percentile(percents, 0.5), percentile(percents, 0.75)];
  const describe = ({ site, costs, durationsMs }: typeof own): string => {
    const perRequest = (key: keyof Cost) => costs.reduce((sum, cost) => sum + cost[key], 0) / durationsMs.length;
    const rate = Math.round(1000 / perRequest("durationMs"));
    return `${site.name}: ${rate}/s, ${perRequest("cpuMs").toFixed(2)} ms of processor time each, ${spread(durationsMs)}`;
  };
  const goal = describeGoal(`at most ${slowerPercentMax} %`, median <= slowerPercentMax);
  return {
    what: `rewind: ${what}, ${clientCount} clients`,
    value: median,
    unit: "% slower",
    detail: `${goal}; median of ${roundCount} rounds, with quartiles ${low.toFixed(1)} and ${high.toFixed(1)}; ${describe(own)}; ${describe(earlier)}`,
  };
}

import { runSeedPool, type SeedRequest } from "../run/seed-pool.ts";
import { defectBank, type PlantedDefect } from "./bank.ts";

/** The result for one defect. */
export interface HuntResult {
  readonly defect: PlantedDefect;
  /** The number of seeds that ran before the defect was found, or the total number of seeds if it was not found. */
  readonly seedCount: number;
  /** The seed that found the defect, and the violation that it reported. Undefined if no seed found the defect. */
  readonly caught: { readonly seed: number; readonly violation: string } | undefined;
}

export interface HuntOptions {
  readonly workers: number;
  /** Maximum number of seeds for each defect, starting with 1. */
  readonly seedsMax: number;
  readonly onResult?: (result: HuntResult) => void;
}

/** These errors mean that a patch uses code that no longer exists, so they do not count as catching the defect. */
const outdatedPatchPattern = /ReferenceError|TypeError|is not defined|is not a function|Cannot read properties/;

interface Hunted {
  readonly defect: PlantedDefect;
  nextSeed: number;
  doneCount: number;
  result: HuntResult | undefined;
}

/** Plants all defects, one at a time, and runs the seeds 1, 2, 3 and so on until one of them fails. Throws if a patch is outdated. */
export async function huntDefects(options: HuntOptions): Promise<readonly HuntResult[]> {
  const hunts: Hunted[] = defectBank.map((defect) => ({ defect, nextSeed: 1, doneCount: 0, result: undefined }));
  await runSeedPool({
    workers: options.workers,
    plantsDefects: true,
    next: () => nextOrder(hunts, options.seedsMax),
    onAnswer: ({ seed, defect, report }) => {
      const hunt = hunts.find((one) => one.defect.name === defect);
      if (hunt === undefined || hunt.result !== undefined) return;
      hunt.doneCount++;
      const [violation] = report.violations;
      if (violation !== undefined && outdatedPatchPattern.test(violation))
        throw new Error(`The defect "${defect}" crashed instead of planting its bug. Update its patch.\n${violation}`);
      if (violation !== undefined) hunt.result = { defect: hunt.defect, seedCount: seed, caught: { seed, violation } };
      else if (hunt.doneCount === options.seedsMax)
        hunt.result = { defect: hunt.defect, seedCount: options.seedsMax, caught: undefined };
      if (hunt.result !== undefined) options.onResult?.(hunt.result);
    },
  });
  return hunts.flatMap(({ result }) => (result === undefined ? [] : [result]));
}

/** The next seed for the first defect that was not found yet. */
function nextOrder(hunts: readonly Hunted[], seedsMax: number): SeedRequest | undefined {
  const hunt = hunts.find((one) => one.result === undefined && one.nextSeed <= seedsMax);
  if (hunt === undefined) return undefined;
  return { seed: hunt.nextSeed++, defect: hunt.defect.name };
}

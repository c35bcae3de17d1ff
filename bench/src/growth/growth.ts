/** The "scale" benchmark, which shows how costs grow with the number of files. */
import { describeMachine, describeSteal } from "../report.ts";
import { buildOf, thisBuild } from "../versus/holdfast.ts";
import { measureBackupSize, measureOffsiteIncrement, measureRestart } from "./cluster-costs.ts";
import type { Figures } from "./fixture.ts";
import { measureIndex, measureNodeStart } from "./node-costs.ts";

const measures = {
  node: measureNodeStart,
  index: measureIndex,
  restart: measureRestart,
  offsite: measureOffsiteIncrement,
  backup: measureBackupSize,
};
export const growthParts = Object.keys(measures) as readonly (keyof typeof measures)[];

export interface GrowthOptions {
  /** The numbers of files, in ascending order. */
  readonly sizes: readonly number[];
  readonly parts: typeof growthParts;
  /** An earlier checkout, whose data this build can open. */
  readonly against: string | undefined;
  readonly folder: string;
}

/** Measures the parts, and prints a table after each. */
export async function measureGrowth({ sizes, parts, against, folder }: GrowthOptions): Promise<void> {
  const writer = against === undefined ? thisBuild : buildOf(against);
  for (const part of parts) {
    const results: { readonly fileCount: number; readonly own: Figures; readonly other: Figures }[] = [];
    for (const fileCount of sizes) {
      const trial = { writer, fileCount, folder };
      const own = await measures[part]({ ...trial, build: thisBuild });
      const other = against === undefined || part === "index" ? {} : await measures[part]({ ...trial, build: writer });
      results.push({ fileCount, own, other });
    }
    const otherName = against === undefined ? "no other build" : writer.name;
    console.log(
      `\n| ${part} | size | this build | times the previous size | ${otherName} | ratio |\n${"|---".repeat(6)}|`,
    );
    for (const what of new Set(results.flatMap(({ own }) => Object.keys(own)))) {
      for (const [position, { fileCount, own, other }] of results.entries()) {
        const [value = NaN, previous = NaN, base = NaN] = [own[what], results[position - 1]?.own[what], other[what]];
        console.log(
          `| ${what} | ${[fileCount, value, value / previous, base, value / base].map(format).join(" | ")} |`,
        );
      }
    }
  }
  console.log(`\n${describeMachine()}. ${describeSteal()}`);
}

function format(value: number): string {
  return Number.isFinite(value) ? value.toLocaleString("en", { maximumSignificantDigits: 3 }) : "";
}

/** The projects of vitest.config.ts whose tests run the product inside the test's own process. */
export const inMemoryProjects = ["io", "sim", "unit", "defect"];
/** The projects whose tests start real processes, containers or a browser. */
export const systemProjects = ["network", "process", "browser"];

/** A set of tests that has its own command and time budget. The third tier is the soak (tools/soak). */
export interface Tier {
  readonly command: string;
  /** The time that the tier may take on `budgetCores` idle cores. */
  readonly budgetMinutes: number;
  readonly projects: readonly string[];
}

export const budgetCores = 2;

export const tiers = {
  first: { command: "npm test", budgetMinutes: 6, projects: [...systemProjects, ...inMemoryProjects] },
  system: { command: "npm run test:system", budgetMinutes: 14, projects: systemProjects },
} as const satisfies Record<string, Tier>;

/**
 * Returns the patterns that select a system project's files. The first tier has the smoke tests, and the system tier
 * has all others. Without a tier, the patterns select both.
 */
export function filePatternsOf(project: string, tierName: string | undefined) {
  const smokeTests = `{packages,tests}/**/*.smoke.${project}.test.ts`;
  return {
    include: [tierName === "first" ? smokeTests : `{packages,tests}/**/*.${project}.test.ts`],
    exclude: tierName === "system" ? [smokeTests] : [],
  };
}

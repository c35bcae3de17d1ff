import { defineConfig } from "vitest/config";

/** Set by `npm run soak`. */
const soakSeed = process.env["SOAK_SEED"];

const exclude = ["**/node_modules/**", "**/dist/**", ...(soakSeed === undefined ? ["**/*.soak.*.test.ts"] : [])];
const setupFiles = ["tools/test-setup.ts"];

/** Node itself loads the code, as it does in the product. Through Vite every call between two modules costs a lookup. */
const experimental = { viteModuleRunner: false, nodeLoader: false };

/** As long as Playwright waits for an element. The default of a second would make every poll a timed test. A look at a page costs up to 20 ms. */
const expect = { poll: { timeout: 30_000, interval: 100 } };

/** Only ends a test that hangs: how long a pure test takes depends on what else the machine does. */
const pureTimeoutMs = 1_200_000;
const pureTimeouts = { testTimeout: pureTimeoutMs, hookTimeout: pureTimeoutMs, expect: { poll: { timeout: 60_000 } } };

/**
 * Projects by suffix: what a test may touch is in its name (CONTRIBUTING.md, "Tests"). Without `isolate`, files share the
 * modules that are loaded, which saves each a second or two.
 */
export default defineConfig({
  test: {
    provide: { isSoak: soakSeed !== undefined, seed: Number(soakSeed ?? 1) },
    projects: [
      {
        test: {
          name: "unit",
          isolate: false,
          experimental,
          setupFiles,
          include: ["{packages,tests,tools,bench}/**/*.test.ts"],
          exclude: [...exclude, "**/*.{io,sim,defect,process,network,browser}.test.ts"],
          ...pureTimeouts,
        },
      },
      {
        test: {
          name: "io",
          isolate: false,
          expect,
          experimental,
          setupFiles,
          include: ["{packages,tests,tools,bench}/**/*.io.test.ts"],
          exclude,
          testTimeout: 120_000,
          hookTimeout: 120_000,
        },
      },
      {
        test: {
          name: "sim",
          isolate: false,
          experimental,
          setupFiles,
          include: ["{packages,tests}/**/*.sim.test.ts"],
          exclude,
          ...pureTimeouts,
        },
      },
      {
        test: {
          name: "defect",
          isolate: false,
          experimental,
          setupFiles,
          include: ["{packages,tests}/**/*.defect.test.ts"],
          exclude,
          ...pureTimeouts,
          execArgv: ["--import", import.meta.resolve("./tests/defects/src/load.ts")],
        },
      },
      ...["process", "network", "browser"].map((name) => ({
        test: {
          name,
          isolate: false,
          provide: { startsProcesses: true },
          expect,
          experimental,
          setupFiles,
          include: [`{packages,tests}/**/*.${name}.test.ts`],
          exclude,
          testTimeout: 300_000,
          hookTimeout: 120_000,
          fileParallelism: false,
        },
      })),
    ],
  },
});

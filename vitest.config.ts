import { defineConfig } from "vitest/config";

/** Set by `npm run soak`. */
const soakSeed = process.env["SOAK_SEED"];

const exclude = ["**/node_modules/**", "**/dist/**", ...(soakSeed === undefined ? ["**/*.soak.*.test.ts"] : [])];
const setupFiles = ["tools/test-setup.ts"];

/** Node itself loads the code, as it does in the product. Through Vite every call between two modules costs a lookup. */
const experimental = { viteModuleRunner: false, nodeLoader: false };

/**
 * A worker holds all modules of the product, so a full garbage collection is costly. By default V8 runs one after every
 * few MB of buffers (packages/runtime/src/node/bulk-options.ts), and its helper threads take the cores of other workers.
 */
const execArgv = [
  "--external-memory-accounted-in-global-limit",
  "--initial-old-space-size=512",
  "--min-semi-space-size=32",
  "--no-parallel-scavenge",
  "--no-flush-bytecode",
];

/** Without `isolate`, files share the modules that are loaded, which saves each a second or two. */
const common = { isolate: false, experimental, execArgv, setupFiles, exclude };

/** As long as Playwright waits for an element. The default of a second would make every poll a timed test. A look at a page costs up to 20 ms. */
const expect = { poll: { timeout: 30_000, interval: 100 } };

/** Only ends a test that hangs: how long a pure test takes depends on what else the machine does. */
const pureTimeoutMs = 1_200_000;
const pureTimeouts = { testTimeout: pureTimeoutMs, hookTimeout: pureTimeoutMs, expect: { poll: { timeout: 60_000 } } };

/** Projects by suffix: what a test may touch is in its name (CONTRIBUTING.md, "Tests"). */
export default defineConfig({
  test: {
    provide: { isSoak: soakSeed !== undefined, seed: Number(soakSeed ?? 1) },
    projects: [
      {
        test: {
          name: "unit",
          ...common,
          include: ["{packages,tests,tools,bench}/**/*.test.ts"],
          exclude: [...exclude, "**/*.{io,sim,defect,process,network,browser}.test.ts"],
          ...pureTimeouts,
        },
      },
      {
        test: {
          name: "io",
          ...common,
          expect,
          include: ["{packages,tests,tools,bench}/**/*.io.test.ts"],
          testTimeout: 120_000,
          hookTimeout: 120_000,
        },
      },
      {
        test: {
          name: "sim",
          ...common,
          include: ["{packages,tests}/**/*.sim.test.ts"],
          ...pureTimeouts,
        },
      },
      {
        test: {
          name: "defect",
          ...common,
          include: ["{packages,tests}/**/*.defect.test.ts"],
          ...pureTimeouts,
          execArgv: [...execArgv, "--import", import.meta.resolve("./tests/defects/src/load.ts")],
        },
      },
      ...["process", "network", "browser"].map((name) => ({
        test: {
          name,
          ...common,
          provide: { startsProcesses: true },
          expect,
          include: [`{packages,tests}/**/*.${name}.test.ts`],
          testTimeout: 300_000,
          hookTimeout: 120_000,
          fileParallelism: false,
        },
      })),
    ],
  },
});

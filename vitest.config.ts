import { defineConfig } from "vitest/config";

const exclude = ["**/node_modules/**", "**/dist/**"];
const setupFiles = ["tools/test-setup.ts"];

/** Node itself loads the code, as it does in the product. Through Vite every call between two modules costs a lookup. */
const experimental = { viteModuleRunner: false, nodeLoader: false };

/**
 * Only ends a test that hangs. `npm test` gives pure tests the time that others leave, so how long they take says nothing
 * about them.
 */
const spareTimeoutMs = 1_200_000;

/** Projects by suffix: what a test may touch is in its name (CONTRIBUTING.md, "Tests"). */
export default defineConfig({
  test: {
    projects: [
      {
        test: {
          name: "unit",
          // These tests touch nothing outside themselves, so their files can share the modules that are loaded.
          isolate: false,
          experimental,
          setupFiles,
          include: ["{packages,tests,tools,bench}/**/*.test.ts"],
          exclude: [...exclude, "**/*.{io,sim,defect,process,browser}.test.ts"],
          testTimeout: spareTimeoutMs,
          hookTimeout: spareTimeoutMs,
        },
      },
      {
        test: {
          name: "io",
          experimental,
          setupFiles,
          include: ["{packages,tests,tools,bench}/**/*.io.test.ts"],
          exclude,
          testTimeout: 30_000,
          hookTimeout: 30_000,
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
          testTimeout: spareTimeoutMs,
        },
      },
      {
        test: {
          name: "defect",
          experimental,
          setupFiles,
          include: ["{packages,tests}/**/*.defect.test.ts"],
          exclude,
          testTimeout: spareTimeoutMs,
          execArgv: ["--import", import.meta.resolve("./tests/defects/src/load.ts")],
        },
      },
      {
        test: {
          name: "process",
          experimental,
          setupFiles,
          include: ["{packages,tests}/**/*.process.test.ts"],
          exclude,
          testTimeout: 300_000,
          hookTimeout: 120_000,
          fileParallelism: false,
        },
      },
      {
        test: {
          name: "browser",
          // As long as Playwright waits for an element. The default of a second would make every poll a timed test.
          expect: { poll: { timeout: 30_000 } },
          experimental,
          setupFiles,
          include: ["tests/**/*.browser.test.ts"],
          exclude,
          testTimeout: 300_000,
          hookTimeout: 120_000,
          fileParallelism: false,
        },
      },
    ],
  },
});

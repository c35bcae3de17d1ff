import { expect, test } from "vitest";
import { defineProgram, runProgram } from "./run-program.ts";
import { defineSettings } from "./settings/settings.ts";

test("a program is stopped only once, even if the caller cleans up after a failed stop", async () => {
  const logger = { info: () => undefined, error: () => undefined };
  let stopCount = 0;
  const stop = async (): Promise<void> => {
    stopCount++;
    throw new Error("the disk failed");
  };
  const settings = defineSettings({});
  const program = defineProgram({ name: "probe", settings, createLogger: () => logger, start: async () => ({ stop }) });
  const started = Promise.withResolvers<() => Promise<void>>();
  const run = { logger, stopWanted: Promise.resolve(), onStarted: started.resolve };

  await expect(runProgram(program, {}, run)).rejects.toThrow("the disk failed");
  const cleanUp = await started.promise;
  await expect(cleanUp()).rejects.toThrow("the disk failed");
  expect(stopCount).toBe(1);
});

import { createRecordingLogger } from "@holdfast/observability";
import { createNodeClock } from "@holdfast/runtime/node";
import { expect, onTestFinished, test, vi } from "vitest";
import { InstalledPrograms } from "./installed-programs.ts";

test("the converters are checked when they are first needed, and not by the check for OCR at every start", async () => {
  vi.stubEnv("PATH", "/nonexistent");
  onTestFinished(() => void vi.unstubAllEnvs());
  const logger = createRecordingLogger();
  const programs = new InstalledPrograms({ clock: createNodeClock(), logger });
  expect(await programs.hasOcr()).toBe(false);
  expect(logger.records).toEqual([]);
  expect([await programs.converters(), await programs.converters()]).toEqual([[], []]);
  expect(logger.records.map(({ event }) => event)).toEqual(["thumbnails.no_pages", "thumbnails.no_postscript"]);
});

// This test belongs to the release procedure: `npm run soak -- rebuild`.
import { readFile, rm } from "node:fs/promises";
import path from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { buildInFreshClone } from "./fresh-build.ts";
import { createScratchFolder, releaseFolder, source } from "./release-files.ts";

const timeout = 3_600_000;
const checksumsIn = (folder: string) => readFile(path.join(folder, "SHA256SUMS"), "utf8");

test("a build in another folder gives the same bytes", { timeout }, async () => {
  expect(source.isModified, "Commit your changes first, because the second build uses a clone").toBe(false);
  const scratch = await createScratchFolder();
  onTestFinished(() => rm(scratch, { recursive: true, force: true }), timeout);
  const home = path.join(scratch, "second/and somewhat deeper");
  const environment = { TZ: "Pacific/Chatham", LC_ALL: "tr_TR.UTF-8" };
  const secondFolder = await buildInFreshClone({ home, umask: "077", environment });
  expect(await checksumsIn(secondFolder)).toBe(await checksumsIn(releaseFolder()));
});

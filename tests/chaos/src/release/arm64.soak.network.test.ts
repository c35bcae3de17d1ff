// This test belongs to the release procedure: `npm run soak -- arm64`.
import { rm } from "node:fs/promises";
import path from "node:path";
import { runCommand } from "@holdfast/tests-harness";
import { expect, onTestFinished, test } from "vitest";
import { createEmulatedRoot, emulated, emulationMissing } from "./emulated-root.ts";
import { createScratchFolder, fullVersion, packageFile } from "./release-files.ts";
import { startRelease, tryRelease } from "./try-release.ts";

const timeout = 3_600_000;
const cannotEmulate = await emulationMissing();
if (cannotEmulate !== undefined) process.stdout.write(`skipped: the arm64 release under QEMU ${cannotEmulate}\n`);

test.runIf(cannotEmulate === undefined)("the arm64 package does the same work under QEMU", { timeout }, async () => {
  const scratch = await createScratchFolder();
  onTestFinished(() => rm(scratch, { recursive: true, force: true }), timeout);
  const folder = path.join(scratch, "arm64");
  await createEmulatedRoot(folder, packageFile("arm64"));
  expect(await runCommand(emulated(folder, ["sh", "-c", "uname -m; holdfast --version"]))).toBe(
    `aarch64\nholdfast ${fullVersion}\n`,
  );
  const start = ["holdfast", "start", "--masters", "1", "--chunkservers", "1"];
  // The emulated processor is about twenty times slower, so it needs the setting that any slow machine would need.
  const flags = ["--replication", "1", "--preview-cpu-seconds", "300"];
  await tryRelease(await startRelease(emulated(folder, [...start, ...flags]), "/srv/holdfast"), fullVersion);
});

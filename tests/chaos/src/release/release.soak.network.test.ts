import { mkdir, readdir, readFile, rm, stat, symlink } from "node:fs/promises";
import path from "node:path";
import { runCommand } from "@holdfast/tests-harness";
import { afterAll, beforeAll, expect, test } from "vitest";
import { createScratchFolder, fullVersion, releaseFolder, source } from "./release-files.ts";
import { startRelease, tryRelease } from "./try-release.ts";

const timeout = 3_600_000;
const isLinux = process.platform === "linux";
if (!isLinux) process.stdout.write("skipped: the release tests need Linux\n");

const { version } = source;
const dist = releaseFolder();

let scratch = "";
/** A symbolic link to `bin/holdfast` in the unpacked tarball. */
let program = "";

beforeAll(async () => {
  if (!isLinux) return;
  scratch = await createScratchFolder();
  const name = `holdfast-${version}-linux-${process.arch}`;
  const folder = path.join(scratch, "a folder #1");
  await mkdir(folder);
  await runCommand(["tar", "-xzf", path.join(dist, `${name}.tar.gz`), "-C", folder]);
  program = path.join(scratch, "holdfast");
  await symlink(path.join(folder, name, "bin/holdfast"), program);
}, timeout);

afterAll(async () => {
  if (scratch !== "") await rm(scratch, { recursive: true, force: true });
}, timeout);

test.runIf(isLinux)("a release has all files and their checksums, and each package has at most 110 MB", async () => {
  const packages = ["amd64", "arm64"].map((architecture) => `holdfast_${version}_${architecture}.deb`);
  const others = ["x64", "arm64"].flatMap((architecture) =>
    ["tar.gz", "cdx.json", "notices.txt"].map((suffix) => `holdfast-${version}-linux-${architecture}.${suffix}`),
  );
  expect((await readdir(dist)).sort()).toEqual([...packages, ...others, "SHA256SUMS"].sort());
  const verified = await runCommand(["env", "-C", dist, "LC_ALL=C", "sha256sum", "--check", "SHA256SUMS"]);
  expect(verified.trim().split("\n").sort()).toEqual([...packages, ...others].map((name) => `${name}: OK`).sort());
  for (const name of packages) expect((await stat(path.join(dist, name))).size).toBeLessThanOrEqual(110_000_000);
});

test.runIf(isLinux)("the tarball serves files, previews and search", { timeout }, async () => {
  expect(await runCommand(["env", "-i", "PATH=/usr/bin:/bin", program, "--version"])).toBe(`holdfast ${fullVersion}\n`);
  await tryRelease(await startRelease([program, "start"], path.join(scratch, "data")), fullVersion);
});

/** Starts the release until it is ready, and stops it again. Returns the processor time that the start took. */
async function processorSecondsToStart(dataFolder: string): Promise<number> {
  const release = await startRelease([program, "start"], dataFolder, { hasAccount: false });
  const status = await readFile(`/proc/${release.pid}/stat`, "utf8");
  expect(await release.stop()).toBe(0);
  // These fields are the user and system times of the process and its children, in hundredths of a second.
  const times = status.replace(/.*\) /, "").split(" ").slice(11, 15);
  return times.reduce((sum, time) => sum + Number(time), 0) / 100;
}

test.runIf(isLinux)("the first start and a later one are ready within 3 seconds of processor time", async () => {
  const first = await processorSecondsToStart(path.join(scratch, "new"));
  const later = await processorSecondsToStart(path.join(scratch, "new"));
  process.stdout.write(`Processor time until ready: ${first} s for the first start, ${later} s for a later one.\n`);
  expect(Math.max(first, later)).toBeLessThanOrEqual(3);
});

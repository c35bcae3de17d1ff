import { chmod, mkdir, mkdtemp, readdir, readFile, rm, stat, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { runCommand } from "@holdfast/tests-harness";
import { afterAll, beforeAll, expect, test } from "vitest";
import { createEmulatedRoot, emulated, emulationMissing } from "./emulated-root.ts";
import { buildInFreshClone, root } from "./fresh-build.ts";
import { startRelease, tryRelease } from "./try-release.ts";

const timeout = 3_600_000;
const isLinux = process.platform === "linux";
if (!isLinux) process.stdout.write("skipped: the release tests need Linux\n");
const cannotEmulate = await emulationMissing();
if (cannotEmulate !== undefined) process.stdout.write(`skipped: the arm64 release under QEMU ${cannotEmulate}\n`);

const { version } = JSON.parse(await readFile(path.join(root, "package.json"), "utf8")) as { version: string };
/**
 * Set this variable to test the files of an earlier `npm run release`, instead of building the current commit.
 * If they are from another commit, name that in `HOLDFAST_RELEASE_COMMIT`.
 */
const givenFolder = process.env["HOLDFAST_RELEASE_FOLDER"];

let scratch = "";
let dist = "";
/** The `dist` folder of a second build, unless the release files were given. */
let secondDist = "";
let fullVersion = "";
/** A symbolic link to `bin/holdfast` in the unpacked tarball. */
let program = "";

beforeAll(async () => {
  if (!isLinux) return;
  scratch = await mkdtemp(path.join(tmpdir(), "holdfast-release-"));
  await chmod(scratch, 0o755);
  const commit = process.env["HOLDFAST_RELEASE_COMMIT"] ?? (await runCommand(["git", "-C", root, "rev-parse", "HEAD"]));
  fullVersion = `${version}+${commit.slice(0, 8)}`;
  const environment = { TZ: "Pacific/Chatham", LC_ALL: "tr_TR.UTF-8" };
  const builders = [
    { home: path.join(scratch, "first"), umask: "022", environment: {} },
    { home: path.join(scratch, "second/and somewhat deeper"), umask: "077", environment },
  ];
  const folders = givenFolder === undefined ? await Promise.all(builders.map(buildInFreshClone)) : [givenFolder];
  [dist = "", secondDist = ""] = folders;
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

test.runIf(isLinux && givenFolder === undefined)("a build in another folder gives the same bytes", async () => {
  const checksumsIn = (folder: string) => readFile(path.join(folder, "SHA256SUMS"), "utf8");
  expect(await checksumsIn(secondDist)).toBe(await checksumsIn(dist));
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

test.runIf(cannotEmulate === undefined)("the arm64 package does the same work under QEMU", { timeout }, async () => {
  const folder = path.join(scratch, "arm64");
  await createEmulatedRoot(folder, path.join(dist, `holdfast_${version}_arm64.deb`));
  expect(await runCommand(emulated(folder, ["sh", "-c", "uname -m; holdfast --version"]))).toBe(
    `aarch64\nholdfast ${fullVersion}\n`,
  );
  const start = ["holdfast", "start", "--masters", "1", "--chunkservers", "1"];
  // The emulated processor is about twenty times slower, so it needs the setting that any slow machine would need.
  const flags = ["--replication", "1", "--preview-cpu-seconds", "300"];
  await tryRelease(await startRelease(emulated(folder, [...start, ...flags]), "/srv/holdfast"), fullVersion);
});

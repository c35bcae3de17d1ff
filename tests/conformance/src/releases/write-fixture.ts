// Writes the fixture of the current version to tests/conformance/testdata. Run it once for each release. The fixture
// has a data folder, a metadata backup, an off-site backup and their key. Its keys protect nothing else.
import { existsSync } from "node:fs";
import { copyFile, mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { repository, runCommand, signIn, startLocalCluster, waitFor } from "@holdfast/tests-harness";
import { commandsOf, fixtureFlags, storeContents } from "./contents.ts";

const { version } = JSON.parse(await readFile(path.join(repository, "package.json"), "utf8")) as { version: string };
const fixturePath = path.join(repository, `tests/conformance/testdata/${version}.tar.gz`);
if (existsSync(fixturePath)) throw new Error(`${fixturePath} exists, and the fixture of a release must never change.`);

const folder = await mkdtemp(path.join(tmpdir(), "holdfast-fixture-"));
const inFolder = (name: string): string => path.join(folder, name);
const machine = await startLocalCluster({ dataPath: inFolder("data"), flags: fixtureFlags });
try {
  await storeContents(machine, folder);
  await waitFor("the backup key", () => existsSync(inFolder("data/backup.key")));
  await copyFile(inFolder("data/backup.key"), inFolder("backup.key"));
  const holdfast = commandsOf(await signIn(machine.origin), folder);
  await holdfast("backup", "add", "away", inFolder("offsite"), "--every=off");
  await holdfast("backup", "run", "away");
  // A later start must not write to the target's path, which will no longer exist.
  await holdfast("backup", "rm", "away", "--yes");
  await holdfast("admin", "metadata-backup", inFolder("metadata"));
  await machine.stop();
  const disposable = ["data/run", "data/cache", "holdfast.ballast"].map((name) => `--exclude=${name}`);
  const members = ["data", "metadata", "offsite", "backup.key"];
  await runCommand(["tar", "-czf", fixturePath, "--numeric-owner", ...disposable, "-C", folder, ...members]);
  console.log(`Wrote ${fixturePath}.`);
} finally {
  await machine.destroy();
  await rm(folder, { recursive: true });
}

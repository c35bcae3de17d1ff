import { mkdir, mkdtemp, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { Backups } from "./backups/backups.ts";
import { markRolledBack, refuseLostMasters, requireSameCluster, restoreBackup } from "./restore.ts";

let dataPath: string;
beforeEach(async () => {
  dataPath = await mkdtemp(path.join(tmpdir(), "holdfast-unreadable-"));
});
afterEach(() => rm(dataPath, { recursive: true }));

const report = (): void => undefined;

/** Creates a symbolic link that points to itself, so that not even root can read it. */
const createUnreadable = (name: string): Promise<void> => symlink(name, path.join(dataPath, name));

/** Runs a restore. The backup file is a dummy, because the restore is expected to stop before reading it. */
async function restore(): Promise<void> {
  const backupPath = path.join(dataPath, "metadata.age");
  await writeFile(backupPath, "");
  await restoreBackup(dataPath, {
    backupPath,
    keyFile: backupPath,
    archivePaths: [],
    untilMs: undefined,
    masters: 1,
    host: "127.0.0.1",
    report,
  });
}

it("a restore does not overwrite encryption keys that it cannot read", async () => {
  await createUnreadable("sealing.keys");
  await expect(restore()).rejects.toThrow(/sealing\.keys cannot be read/);
});

it("a master's folder that cannot be read does not count as empty", async () => {
  await createUnreadable("master-2");
  await expect(markRolledBack(dataPath, report)).rejects.toThrow(/master-2/);
  await expect(restore()).rejects.toThrow(/already contains master-2/);
});

it("a backup key that cannot be read is reported as damaged", async () => {
  const backups = new Backups({ dataPath, intervalMs: 0, isKeyNew: false, fetch: async function* () {}, report });
  expect(await backups.condition()).toMatchObject({ isBackupKeyDamaged: false });
  await createUnreadable("backup.key");
  expect(await backups.condition()).toMatchObject({ isBackupKeyDamaged: true });
});

async function writeNodeIdentity(text: string): Promise<void> {
  await mkdir(path.join(dataPath, "node-1"), { recursive: true });
  await writeFile(path.join(dataPath, "node-1", "node.json"), text);
}

it("no new cluster is founded next to a node whose identity is damaged", async () => {
  await writeNodeIdentity(JSON.stringify({ clusterId: "", nodeId: 0 }));
  await writeFile(path.join(dataPath, "node-2.join"), "secret");
  await refuseLostMasters(dataPath);
  await writeNodeIdentity('{"clusterId": "ab');
  await expect(refuseLostMasters(dataPath)).rejects.toThrow(/the folders of their masters are missing/);
});

it("a restore compares whole cluster ids, and does not call a damaged file another cluster", async () => {
  await writeNodeIdentity(JSON.stringify({ clusterId: "home-2", nodeId: 1, name: "office" }));
  await requireSameCluster(dataPath, "home-2");
  for (const clusterId of ["home", "office"])
    await expect(requireSameCluster(dataPath, clusterId)).rejects.toThrow(/different clusters/);
  await writeNodeIdentity("damaged");
  await requireSameCluster(dataPath, "home");
  await writeFile(path.join(dataPath, "holdfast.json"), "damaged");
  await expect(requireSameCluster(dataPath, "home")).rejects.toThrow(/holdfast\.json is damaged/);
});

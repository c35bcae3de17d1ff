import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdir, readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import path from "node:path";
import { text } from "node:stream/consumers";
import { signIn, untilShown, waitFor } from "@holdfast/tests-harness";
import { expect, test } from "vitest";
import { addFolderKey, requireUnlocked } from "../../../../packages/runtime/src/node/index.ts";
import { convertMachine } from "../../../../packages/supervisor/src/encryption/convert.ts";
import { openWithBackupKey, parseBackupKey } from "../../../../packages/supervisor/src/encryption/disk-key.ts";
import { KeyStore } from "../../../../packages/supervisor/src/encryption/key-store.ts";
import { backupKey, createDisk, onLoopDisks, otherKey, SingleMachine } from "./encrypted-machine.ts";

const encryptScript = path.resolve(import.meta.dirname, "../../../../packages/supervisor/src/encryption/main.ts");
const killer = `--import=${import.meta.resolve("./kill-at-sync.mjs")}`;

/** Runs a script until it ends or is killed before its Nth fsync. 0 lets it finish. */
async function runUntilSync(count: number, script: string, ...parameters: readonly string[]) {
  const env = {
    ...process.env,
    KILL_AT_SYNC: String(count),
    NODE_OPTIONS: `${process.env["NODE_OPTIONS"] ?? ""} ${killer}`,
  };
  const child = spawn(process.execPath, [script, ...parameters], { env, stdio: ["ignore", "pipe", "inherit", "ipc"] });
  child.on("message", (answer: { readonly message?: string }) => expect.soft(answer.message).toBeUndefined());
  const [output] = await Promise.all([child.stdout && text(child.stdout), once(child, "close")]);
  return { isKilled: child.signalCode === "SIGKILL", output };
}

/** Unlocks a folder with a backup key, without writing to it. */
async function unlock(folder: string, identity: string): Promise<void> {
  const key = (await parseBackupKey(identity)) ?? expect.unreachable();
  addFolderKey(folder, await openWithBackupKey(await new KeyStore(folder).readRecords(), key));
}

test("holdfast encrypt loses no file, whichever step a crash or a power cut interrupts", onLoopDisks, async () => {
  const disk = await createDisk();
  const keyFile = path.join(path.dirname(disk.path), "key");
  await writeFile(keyFile, backupKey);
  const files = new Map(
    ["data/holdfast.json", "data/node-1/chunk", "more/node.json"].map((name) => [name, randomBytes(9000)]),
  );
  for (let count = 1, isKilled = true; isKilled; count++)
    for (const isPowerCut of [true, false]) {
      const top = path.join(disk.path, `${count}-${isPowerCut}`);
      const [dataPath, morePath] = [path.join(top, "data"), path.join(top, "more")];
      for (const [name, bytes] of [...files, ["data/backup.key", backupKey] as const]) {
        await mkdir(path.dirname(path.join(top, name)), { recursive: true });
        await writeFile(path.join(top, name), bytes);
      }
      await disk.reboot();
      const request = JSON.stringify({ action: "encrypt", dataPath, keyFile, moreData: [morePath] });
      ({ isKilled } = await runUntilSync(count, encryptScript, request));
      if (isPowerCut) await disk.cutPower();
      // The folder is either untouched, or no start can take it for a complete one until the conversion has finished.
      const isUntouched =
        existsSync(path.join(dataPath, "backup.key")) && !existsSync(`${dataPath}.unlock/disk-key.json`);
      const isFinished = !isUntouched && !existsSync(`${dataPath}.unlock/converting.json`);
      if (!isUntouched && !isFinished) expect(() => requireUnlocked(dataPath)).toThrow("has not finished");
      const rest = { isVolume: false, source: { dataPath, keyFile }, report: () => {}, onProgress: () => {} };
      if (!isFinished) await convertMachine({ dataPath, moreData: [morePath], ...rest });
      // A process that was killed before its last fsync has finished, but a power cut would undo its last step.
      await (isFinished && isKilled ? disk.reboot() : disk.cutPower());
      for (const folder of [dataPath, morePath]) expect(() => requireUnlocked(folder)).toThrow("encrypted and locked");
      await unlock(morePath, backupKey);
      for (const [name, bytes] of files)
        expect(bytes.equals(await readFile(path.join(top, name))), `${name} at ${count}`).toBe(true);
      expect([(await readdir(top)).sort(), existsSync(path.join(dataPath, "backup.key"))]).toEqual([
        ["data", "data.unlock", "more"],
        false,
      ]);
    }
  expect((await disk.readImage()).includes(backupKey)).toBe(false);
});

test(
  "a change of the backup key leaves a working key, whichever step a power cut interrupts",
  onLoopDisks,
  async () => {
    const machine = await SingleMachine.create();
    const { disk, dataPath } = machine;
    const opens = (identity: string) =>
      unlock(dataPath, identity).then(
        () => true,
        (error: unknown) => (expect(error).toMatchObject({ kind: "denied" }), false),
      );
    expect((await machine.run(["encrypt"], { input: backupKey })).code).toBe(0);
    const script = path.join(import.meta.dirname, "change-backup-key.ts");
    let [oldKey, newKey] = [backupKey, otherKey];
    for (let count = 1, isKilled = true; isKilled; count++, [oldKey, newKey] = [newKey, oldKey]) {
      const run = await runUntilSync(count, script, dataPath, newKey);
      isKilled = run.isKilled;
      await disk.cutPower();
      // The old key works until the new one is saved, and the new key works once the machine has reported that.
      expect(await opens(run.output === "" ? oldKey : newKey), `at ${count}`).toBe(true);
      await runUntilSync(0, script, dataPath, newKey);
      expect([await opens(oldKey), await opens(newKey)]).toEqual([false, true]);
    }
  },
);

test("a machine is converted with its files, and then changes its backup key", onLoopDisks, async () => {
  const machine = await SingleMachine.create();
  const { disk, dataPath } = machine;
  await machine.start().untilReady();
  const bytes = randomBytes(9e6);
  const client = await signIn(machine.origin);
  await client.put("file", bytes);
  const keyFile = path.join(dataPath, "backup.key");
  await waitFor("the backup key", () => existsSync(keyFile));
  const firstKey = await readFile(keyFile, "utf8");
  expect((await machine.run(["encrypt"], { input: firstKey })).stderr).toContain("Holdfast is already running");
  await machine.stop();
  expect((await machine.run(["encrypt"], { input: otherKey })).code).toBe(5);
  expect((await machine.run(["encrypt", "--key-file", keyFile])).stderr).toContain("must come from outside");
  const savedKeyFile = path.join(path.dirname(disk.path), "key");
  await writeFile(savedKeyFile, firstKey);
  const { mtimeMs } = await stat(path.join(dataPath, "holdfast.json"));
  await runUntilSync(30, encryptScript, JSON.stringify({ action: "encrypt", dataPath, keyFile: savedKeyFile }));
  await disk.cutPower();
  expect(await machine.refusal()).toContain("has not finished");
  expect((await machine.run(["encrypt"], { input: firstKey })).stdout.toString()).toContain("is now encrypted");
  expect((await stat(path.join(dataPath, "holdfast.json"))).mtimeMs).toBeCloseTo(mtimeMs, -1);

  await machine.start({ flags: ["--new-backup-key"] }).untilReady();
  const kindsOf = (problems: readonly { readonly kind: string }[]) => problems.map(({ kind }) => kind);
  const { problems } = await untilShown(client, "a new key", (overview) => {
    const kinds = kindsOf(overview.problems);
    return kinds.includes("backup_key_unconfirmed") && !kinds.includes("old_backup_key_needed");
  });
  expect(kindsOf(problems)).not.toContain("rolled_back");
  const { entry } = await client.drive.getEntry({ path: "/file" });
  expect(bytes.equals(await (await client.get(entry?.entryId ?? 0n)).bytes())).toBe(true);
  const secondKey = await readFile(keyFile, "utf8");
  const check = async (input: string) => (await machine.run(["unlock", "--check"], { input })).code;
  expect([await check(firstKey), await check(secondKey)]).toEqual([0, 0]);
  await untilShown(
    client,
    "the confirmation",
    (overview) => !kindsOf(overview.problems).includes("backup_key_unconfirmed"),
  );
  // The new key is still locked inside the machine, so the old one must go on working.
  expect((await new KeyStore(dataPath).readRecords())[0]?.backupKeys).toHaveLength(2);
  await rm(keyFile);
  await waitFor("the old key to be dropped", async () =>
    (await new KeyStore(dataPath).readRecords()).every((record) => record.backupKeys.length === 1),
  );
  expect([await check(firstKey), await check(secondKey)]).toEqual([5, 0]);
});

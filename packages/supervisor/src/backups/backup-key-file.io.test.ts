import { mkdtemp, readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { create } from "@bufbuild/protobuf";
import { BackupKeyOrder_Duty as Duty, BackupKeyOrderSchema } from "@holdfast/proto/machines/v1/machines";
import { generateIdentity, identityToRecipient } from "age-encryption";
import { expect, it, onTestFinished } from "vitest";
import { BackupKeyFile } from "./backup-key-file.ts";

const identity = await generateIdentity();
const recipient = await identityToRecipient(identity);

async function openFolder() {
  const folder = await mkdtemp(path.join(tmpdir(), "holdfast-backup-key-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const file = new BackupKeyFile(folder);
  /** Carries out an order, and returns the names of the files afterwards. */
  const obey = async (duty: Duty, sent = ""): Promise<string[]> => {
    await file.obey(await file.read(), create(BackupKeyOrderSchema, { duty, identity: sent }), recipient);
    return (await readdir(folder)).sort();
  };
  return { folder, file, obey };
}

it("keeps a private copy of the right key only, until the key has been saved", async () => {
  const { folder, file, obey } = await openFolder();
  expect(await obey(Duty.KEEP_COPY, await generateIdentity())).toEqual([]);
  expect(await obey(Duty.KEEP_COPY, identity)).toEqual(["backup.key.copy"]);
  expect((await stat(path.join(folder, "backup.key.copy"))).mode & 0o077).toBe(0);
  expect(file.describe(await file.read(), recipient, 0)).toEqual({ recipient, identity, isDeleted: false });
  expect(await obey(Duty.UNSPECIFIED)).toEqual(["backup.key.copy"]);
  expect(await obey(Duty.DISCARD_COPY)).toEqual([]);
});

it("turns the copy into backup.key, repairs that file, and never deletes it or brings it back", async () => {
  const { file, obey } = await openFolder();
  await obey(Duty.KEEP_COPY, identity);
  expect(await obey(Duty.HOLD)).toEqual(["backup.key"]);
  await writeFile(file.path, identity.slice(0, -1));
  await obey(Duty.HOLD, identity);
  await obey(Duty.HOLD);
  expect(await obey(Duty.DISCARD_COPY)).toEqual(["backup.key"]);
  expect(await readFile(file.path, "utf8")).toBe(`${identity}\n`);
  await rm(file.path);
  expect(await obey(Duty.HOLD, identity)).toEqual([]);
});

it("does not overwrite another key in backup.key", async () => {
  const { file, obey } = await openFolder();
  const other = await file.readOrCreate();
  await obey(Duty.KEEP_COPY, identity);
  expect(await obey(Duty.HOLD)).toEqual(["backup.key", "backup.key.copy"]);
  expect(await file.readOrCreate()).toBe(other);
});

it("reports the key as deleted after a minute, unless the rest of the data folder is gone too", async () => {
  const { folder, file } = await openFolder();
  const isDeletedAt = async (nowMs: number) => file.describe(await file.read(), recipient, nowMs).isDeleted;
  expect([await isDeletedAt(0), await isDeletedAt(100_000)]).toEqual([false, false]);
  await writeFile(path.join(folder, "machine.json"), "{}");
  expect([await isDeletedAt(200_000), await isDeletedAt(259_999), await isDeletedAt(260_000)]).toEqual([
    false,
    false,
    true,
  ]);
});

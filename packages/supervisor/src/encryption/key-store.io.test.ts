import { hash } from "node:crypto";
import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { create } from "@bufbuild/protobuf";
import { must, stringifyChecksummed } from "@holdfast/base";
import { DiskKeyAnswerSchema } from "@holdfast/proto/encryption/v1/encryption";
import { generateIdentity } from "age-encryption";
import { expect, onTestFinished, test, vi } from "vitest";
import { createDiskKey, openWithBackupKey, openWithSecret, parseBackupKey } from "./disk-key.ts";
import { KeyStore } from "./key-store.ts";
import { ManagedDiskKey } from "./managed-disk-key.ts";

const newBackupKey = async () => must(await parseBackupKey(await generateIdentity()), "a new key is valid");

/** Creates the key files of a volume, which need no support from the file system. */
async function createStore() {
  const folder = await mkdtemp(path.join(tmpdir(), "holdfast-keys-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const store = new KeyStore(path.join(folder, "data"));
  await mkdir(path.join(store.dataPath, "run"), { recursive: true });
  const backupKey = await newBackupKey();
  const { key, record } = await createDiskKey("volume", backupKey.recipient);
  await store.saveRecord(record);
  await store.saveDiskKey(key);
  return { store, backupKey, key, record, file: path.join(store.unlockFolder, "disk-key.json") };
}

test("only the right backup key opens the record, which contains no key", async () => {
  const { store, backupKey, key, file } = await createStore();
  const records = await store.readRecords();
  expect(key.equals(await openWithBackupKey(records, backupKey))).toBe(true);
  await expect(openWithBackupKey(records, await newBackupKey())).rejects.toMatchObject({ kind: "denied" });
  const text = await readFile(file, "utf8");
  expect([key.toString("hex"), backupKey.identity, backupKey.recipient].filter((each) => text.includes(each))).toEqual(
    [],
  );
});

test("a damaged record is never used, and is repaired from its spare copy", async () => {
  const { store, record, file } = await createStore();
  const text = await readFile(file, "utf8");
  for (const damaged of [
    "",
    text.replace("volume", "folder"),
    text.replace("crc32", "crc33").replace("volume", "folder"),
  ]) {
    await writeFile(file, damaged);
    expect(await store.readRecords()).toEqual([record]);
  }
  await store.saveRecord(record);
  expect(await readFile(file, "utf8")).toBe(text);
  await writeFile(file, stringifyChecksummed({ format: 2 }));
  await expect(store.readRecords()).rejects.toThrow("newer version");
});

test("a machine keeps its old token until the masters have the new one, and never stores a secret", async () => {
  const { store, backupKey, key } = await createStore();
  // Opening the key moves the temporary folder, and this restores it after the test.
  vi.stubEnv("TMPDIR", tmpdir());
  onTestFinished(() => void vi.unstubAllEnvs());
  const managed = must(await ManagedDiskKey.open(store.dataPath, undefined, expect.unreachable), "it has a key");
  const answer = async (tokenSha256: Uint8Array) => {
    await managed.obey(create(DiskKeyAnswerSchema, { tokenSha256 }), backupKey.recipient);
    return { report: managed.describe(""), slots: (await store.readAccess())?.slots ?? [] };
  };
  const first = await answer(new Uint8Array());
  const second = await answer(new Uint8Array());
  const [oldSlot, newSlot = expect.unreachable()] = second.slots;
  expect([oldSlot]).toEqual(first.slots);
  expect(second.report.newTokenSha256).toEqual(hash("sha256", Buffer.from(newSlot.token, "hex"), "buffer"));
  expect([first, second].map(({ report }) => openWithSecret(newSlot, report.newSecret))).toEqual([undefined, key]);
  expect(JSON.stringify(second.slots)).not.toContain(Buffer.from(second.report.newSecret).toString("hex"));
  const settled = await answer(second.report.newTokenSha256);
  expect([settled.slots, settled.report.newSecret.length]).toEqual([[newSlot], 0]);
});

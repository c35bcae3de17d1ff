import { mkdtempDisposable, readdir, readlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { buffer } from "node:stream/consumers";
import { inspect } from "node:util";
import { ignoreMissingFile } from "@holdfast/base";
import { generateIdentity, identityToRecipient } from "age-encryption";
import { expect, it } from "vitest";
import { decryptBackup, encryptBackup } from "./backup-encryption.ts";

/** The backup is larger than the buffers of the streams, so that reading its header does not reach its end. */
const sizeBytes = 1 << 20;

async function* content(): AsyncGenerator<Uint8Array> {
  yield new Uint8Array(sizeBytes);
}

async function openFiles(): Promise<readonly (string | undefined)[]> {
  const descriptors = await readdir("/proc/self/fd");
  return Promise.all(descriptors.map((name) => readlink(`/proc/self/fd/${name}`).catch(ignoreMissingFile)));
}

it.runIf(process.platform === "linux")("closes the backup file, whether the key is wrong or right", async () => {
  await using folder = await mkdtempDisposable(path.join(tmpdir(), "holdfast-backup-"));
  const [file, keyFile] = [path.join(folder.path, "backup"), path.join(folder.path, "key")];
  const key = await generateIdentity();
  await writeFile(file, encryptBackup(await identityToRecipient(key), content()));

  await writeFile(keyFile, await generateIdentity());
  await expect(decryptBackup(file, keyFile).next()).rejects.toMatchObject({ kind: "denied" });
  expect(await openFiles()).not.toContain(file);

  await writeFile(keyFile, key);
  expect((await buffer(decryptBackup(file, keyFile))).length).toBe(sizeBytes);
  expect(await openFiles()).not.toContain(file);
});

it("refuses a damaged backup key without revealing it", async () => {
  await using folder = await mkdtempDisposable(path.join(tmpdir(), "holdfast-backup-"));
  const keyFile = path.join(folder.path, "key");
  const damaged = (await generateIdentity()).slice(0, -1);
  await writeFile(keyFile, damaged);

  const restored = decryptBackup(path.join(folder.path, "backup"), keyFile);
  const error = await restored.next().catch((thrown: unknown) => thrown);
  expect(error).toMatchObject({ kind: "denied" });
  expect(inspect(error)).not.toContain(damaged);
});

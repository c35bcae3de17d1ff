import { mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { inspect } from "node:util";
import { generateIdentity } from "age-encryption";
import { expect, it } from "vitest";
import type { CommandContext } from "../../command.ts";
import { adminMetadataBackup } from "./backup.ts";

it("refuses a damaged backup key without revealing it", async () => {
  await using folder = await mkdtempDisposable(path.join(tmpdir(), "holdfast-backup-"));
  const keyFile = path.join(folder.path, "key");
  const damaged = (await generateIdentity()).slice(0, -1);
  await writeFile(keyFile, damaged);

  const words = [path.join(folder.path, "backup"), "--key-file", keyFile];
  const error = await adminMetadataBackup.run(words, {} as CommandContext).catch((thrown: unknown) => thrown);
  expect(error).toMatchObject({ kind: "invalidArgument", message: expect.stringContaining(keyFile) as unknown });
  expect(inspect(error)).not.toContain(damaged);
});

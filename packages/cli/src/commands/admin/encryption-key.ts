import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { lstat, readFile } from "node:fs/promises";
import path from "node:path";
import { dataFolderNames, HoldfastError } from "@holdfast/base";
import { defineCommand } from "../../command.ts";
import { dataFolderDefault, localDataFolder } from "../../local/data-folder.ts";
import { locally } from "../../local/local-failure.ts";
import { localFolder } from "../../values.ts";

export const adminNewEncryptionKey = defineCommand({
  name: "admin new-encryption-key",
  summary: "create a new encryption key for authenticator app secrets",
  details: "Run this command on the machine that created the cluster. The new key takes effect at the next restart.",
  options: { data: { value: localFolder, help: `the data folder (${dataFolderDefault})` } },
  examples: ["holdfast admin new-encryption-key --data /srv/holdfast"],
  async run({ data }, { output }) {
    const dataPath = await localDataFolder(data);
    // The module is imported on demand, so that other commands start faster.
    const { becomeUser, requireUnlocked, writeFileDurably } = await import("@holdfast/runtime/node");
    requireUnlocked(dataPath);
    const owner = await lstat(path.join(dataPath, dataFolderNames.identity)).catch((cause: unknown) => {
      const message = `${dataPath} is not a Holdfast data folder, or you do not have permission to read it. Specify the data folder with --data.`;
      throw new HoldfastError("notFound", message, { cause });
    });
    // The service's user must be able to read the new file. That user could also plant links in the folder, which root
    // must not follow.
    if (process.getuid?.() === 0 && owner.uid !== 0) becomeUser(owner);
    const file = path.join(dataPath, dataFolderNames.encryptionKeys);
    const former = existsSync(file) ? await locally(file, "read", () => readFile(file, "utf8")) : "";
    await locally(file, "written", () => writeFileDurably(file, `${randomBytes(32).toString("hex")}\n${former}`));
    output.document({ file });
    output.line(
      `A new key was added to ${file}. Keep this file with your backups, copy it to every other machine that has authority.pem, and then restart Holdfast.`,
    );
  },
});

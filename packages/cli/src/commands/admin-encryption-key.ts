import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { chown, readFile, stat } from "node:fs/promises";
import { HoldfastError } from "@holdfast/base";
import { defineCommand } from "../command.ts";
import { localFolder } from "../values.ts";
import path from "node:path";

export const adminNewEncryptionKey = defineCommand({
  name: "admin new-encryption-key",
  aliases: ["admin new-sealing-key"],
  summary: "make a new key for the secrets of authenticator apps",
  details: "Run it on the machine of npm start. The key is used from the next start.",
  options: { data: { value: localFolder, help: "the data folder (default: HOLDFAST_DATA, or data)" } },
  examples: ["holdfast admin new-encryption-key --data /srv/holdfast"],
  async run({ data }, { output }) {
    const dataPath = path.resolve(data ?? process.env["HOLDFAST_DATA"] ?? "data");
    const owner = await stat(path.join(dataPath, "holdfast.json")).catch((cause: unknown) => {
      const message = `${dataPath} is no data folder of Holdfast that you may read. Nothing was changed. Name it with --data.`;
      throw new HoldfastError("notFound", message, { cause });
    });
    const file = path.join(dataPath, "sealing.keys");
    const former = existsSync(file) ? await readFile(file, "utf8") : "";
    // Imported here so that other commands start faster.
    const { writeFileDurably } = await import("@holdfast/runtime/node");
    await writeFileDurably(file, `${randomBytes(32).toString("hex")}\n${former}`);
    // Under sudo the new file belongs to root, and the service's user could not read it.
    if (process.getuid?.() === 0) await chown(file, owner.uid, owner.gid);
    output.document({ file });
    output.line(
      `A new key is in ${file}. Keep that file with your backups, copy it to every other machine that has authority.pem, and restart Holdfast.`,
    );
  },
});

import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { chown, readFile, stat } from "node:fs/promises";
import path from "node:path";
import { HoldfastError } from "@holdfast/base";
import { parseWords } from "../arguments.ts";
import type { Command } from "../command.ts";

export const adminNewEncryptionKey: Command = {
  usage: "admin new-sealing-key [--data DIR]",
  summary: "on the machine of npm start: encrypt the secrets of authenticator apps with a new key from the next start",
  async run(words, { output }) {
    const parsed = parseWords(
      words,
      { data: { type: "string" } },
      { min: 0, max: 0, usage: adminNewEncryptionKey.usage },
    );
    const dataPath = path.resolve(parsed.text("data") ?? process.env["HOLDFAST_DATA"] ?? "data");
    const owner = await stat(path.join(dataPath, "holdfast.json")).catch((cause: unknown) => {
      const message = `${dataPath} is no data folder of Holdfast that you may read. Nothing was changed. Name it with --data.`;
      throw new HoldfastError("notFound", message, { cause });
    });
    const file = path.join(dataPath, "sealing.keys");
    const former = existsSync(file) ? await readFile(file, "utf8") : "";
    // Imported here so that other commands start faster.
    const { writeFileDurably } = await import("@holdfast/runtime/node");
    await writeFileDurably(file, `${randomBytes(32).toString("hex")}\n${former}`);
    // After sudo, the user of the service could not read it otherwise.
    if (process.getuid?.() === 0) await chown(file, owner.uid, owner.gid);
    output.document({ file });
    output.line(
      `A new key is in ${file}. Keep that file with your backups, copy it to every other machine that has authority.pem, and restart Holdfast.`,
    );
  },
};

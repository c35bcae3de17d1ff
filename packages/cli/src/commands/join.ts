import { existsSync } from "node:fs";
import path from "node:path";
import { parseArgs } from "node:util";
import { decodeJoinToken, must } from "@holdfast/base";
import type { Command } from "../command.ts";
import { UsageError } from "../exit-code.ts";

const supervisorScript = path.resolve(import.meta.dirname, "../../../supervisor/src/main.ts");

export const join: Command = {
  usage: "join TOKEN [--data DIR] [--name N] [--zone Z] [--master yes|no] [--gateway yes|no]",
  summary: "make this machine part of a cluster, until Ctrl+C; later without TOKEN; takes all flags of npm start",
  async run(words) {
    const given = words.find((word, position) => word.startsWith("hfj_") || (position === 0 && !word.startsWith("-")));
    const token = given ?? process.env["HOLDFAST_JOIN"] ?? "";
    const flags = words.filter((word) => word !== given);
    const { data = process.env["HOLDFAST_DATA"] ?? "data" } = parseArgs({
      args: flags,
      options: { data: { type: "string" } },
      strict: false,
    }).values;
    if (token === "" && !["holdfast.json", "machine.json"].some((name) => existsSync(path.join(String(data), name))))
      throw new UsageError(
        `${path.resolve(String(data))} has not joined a cluster. Name its folder with --data, or get a token with "Add a machine" on the admin page.\nusage: holdfast ${join.usage}`,
      );
    const decoded = token === "" ? undefined : decodeJoinToken(token);
    if (decoded?.ok === false) throw new UsageError(`${decoded.error} Nothing was changed.`);
    // This process becomes the supervisor, so that signals reach it and no memory is spent on waiting for it.
    const replaceProcess = must(process.execve?.bind(process), "Holdfast's servers run on POSIX systems");
    replaceProcess(process.execPath, [process.execPath, supervisorScript, ...flags], {
      ...process.env,
      HOLDFAST_JOIN: token,
      HOLDFAST_CALLER_DIRECTORY: process.cwd(),
    });
  },
};

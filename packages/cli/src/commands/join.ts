import { existsSync } from "node:fs";
import { decodeJoinToken } from "@holdfast/base";
import { defineCommand } from "../command.ts";
import { UsageError } from "../exit-code.ts";
import { anyText, localFolder, oneOf } from "../values.ts";
import path from "node:path";

const supervisorScript = path.resolve(import.meta.dirname, "../../../supervisor/src/main.ts");

export const join = defineCommand({
  name: "join",
  summary: "make this machine part of a cluster, until Ctrl+C",
  details: 'It takes all settings of "npm start -- --help". These are the usual ones.',
  arguments: {
    token: {
      value: anyText(),
      isOptional: true,
      help: 'from "holdfast admin machine add", or in HOLDFAST_JOIN; only the first start needs it',
    },
  },
  options: {
    data: { value: localFolder, help: "the folder for all that this machine keeps (default: HOLDFAST_DATA, or data)" },
    name: { value: anyText("NAME"), help: "this machine's name (default: its host name)" },
    zone: { value: anyText("ZONE"), help: "where it stands; replicas are spread over zones" },
    master: { value: oneOf("auto", "yes", "no"), help: "whether it runs a master; auto: if the cluster lacks one" },
    gateway: { value: oneOf("auto", "yes", "no"), help: "the same for a gateway" },
    rolledBack: { help: "use once after restoring this machine or its data folder from a snapshot" },
  },
  passesWordsOn: true,
  examples: [
    "holdfast join TOKEN --data /srv/holdfast --zone attic",
    "holdfast join --data /srv/holdfast  # every later start",
  ],
  async run({ data = process.env["HOLDFAST_DATA"] ?? "data" }, _context, words) {
    // The parser cannot tell the token from the value of a setting that it does not know, so the token is recognised by
    // its prefix or by being the first word.
    const given = words.find((word, position) => word.startsWith("hfj_") || (position === 0 && !word.startsWith("-")));
    const token = given ?? process.env["HOLDFAST_JOIN"];
    const flags = words.filter((word) => word !== given);
    const hasJoined = ["holdfast.json", "machine.json"].some((name) => existsSync(path.join(data, name)));
    if (!token && !hasJoined)
      throw new UsageError(
        `${path.resolve(data)} has not joined a cluster. Name its folder with --data, or get a token with "Add a machine" on the admin page.`,
      );
    if (token) requireValidJoinToken(token);
    // This process becomes the supervisor, so that signals reach it and no memory is spent on waiting for it.
    const { replaceProcess } = await import("@holdfast/runtime/node");
    replaceProcess(supervisorScript, flags, {
      ...process.env,
      HOLDFAST_JOIN: token ?? "",
      HOLDFAST_CALLER_DIRECTORY: process.cwd(),
    });
  },
});

/** Checks a token before a process is started with it. Errors: `UsageError`. */
export function requireValidJoinToken(token: string): void {
  const decoded = decodeJoinToken(token);
  if (!decoded.ok) throw new UsageError(`${decoded.error} Nothing was changed.`);
}

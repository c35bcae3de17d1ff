import { existsSync } from "node:fs";
import path from "node:path";
import { dataFolderNames, decodeJoinToken } from "@holdfast/base";
import { defineCommand } from "../../command.ts";
import { UsageError } from "../../exit-code.ts";
import { localDataFolder } from "../../local/data-folder.ts";
import { anyText, oneOf } from "../../values.ts";
import { addressOptions, becomeSupervisor, machineOptions } from "./start.ts";

export const join = defineCommand({
  name: "join",
  summary: "join this machine to a cluster and run until Ctrl+C",
  details:
    'This command accepts the same settings as "holdfast start". The most common ones are shown here, and "holdfast join --help --all" lists all of them.',
  arguments: {
    token: {
      value: anyText(),
      isOptional: true,
      help: 'the join token from "holdfast admin machine add" (or set HOLDFAST_JOIN); required only for the first start',
    },
  },
  options: {
    ...machineOptions,
    ...addressOptions,
    name: { value: anyText("NAME"), help: "this machine's name (default: its host name)" },
    zone: { value: anyText("ZONE"), help: "this machine's zone; replicas are spread across zones" },
    master: {
      value: oneOf("auto", "yes", "no"),
      help: "whether this machine runs a master; auto adds one if the cluster needs it",
    },
    gateway: {
      value: oneOf("auto", "yes", "no"),
      help: "whether this machine runs a gateway; auto adds one if the cluster needs it",
    },
    encrypt: { help: "encrypt the data folder; this is the default if the cluster already uses encryption" },
    noEncrypt: { help: "join a cluster that uses encryption without encrypting this machine" },
    rolledBack: { help: "use once after restoring this machine or its data folder from a disk image" },
  },
  passesWordsOn: true,
  examples: [
    "holdfast join TOKEN --data /srv/holdfast --zone attic",
    "holdfast join --data /srv/holdfast  # every later start",
  ],
  async run(options, _context, words) {
    const data = await localDataFolder(options.data, options.config);
    // The parser cannot distinguish the token from the value of an unknown setting. A word is therefore taken as the
    // token if it has the token prefix or comes first.
    const given = words.find((word, position) => word.startsWith("hfj_") || (position === 0 && !word.startsWith("-")));
    const token = given ?? process.env["HOLDFAST_JOIN"];
    const flags = words.filter((word) => word !== given);
    const hasJoined = [dataFolderNames.identity, dataFolderNames.machine].some((name) =>
      existsSync(path.join(data, name)),
    );
    // The supervisor unlocks an encrypted folder, and explains the problem if this user cannot look inside the folder.
    const { findLockedFolder } = await import("@holdfast/runtime/node");
    const isClosed = (existsSync(data) && !existsSync(`${data}/.`)) || findLockedFolder(data) !== undefined;
    if (!token && !hasJoined && !isClosed)
      throw new UsageError(
        `${data} has not joined a cluster. Specify the correct data folder with --data, or get a join token from "Add a machine" on the Admin pages.`,
      );
    if (token) requireValidJoinToken(token);
    await becomeSupervisor(flags, { HOLDFAST_JOIN: token ?? "" });
  },
});

/** Throws `UsageError` if a join token is malformed, so that no process is started with it. */
export function requireValidJoinToken(token: string): void {
  const decoded = decodeJoinToken(token);
  if (!decoded.ok) throw new UsageError(`${decoded.error} Nothing was changed.`);
}

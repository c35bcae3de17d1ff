import { existsSync, statSync } from "node:fs";
import { readdir } from "node:fs/promises";
import path from "node:path";
import {
  adviceText,
  copyAdvice,
  describeSuspension,
  HoldfastError,
  masterFolderPattern,
  type MasterKnowledge,
} from "@holdfast/base";
import { defineCommand } from "../../command.ts";
import { UsageError } from "../../exit-code.ts";
import { localDataFolder } from "../../local/data-folder.ts";
import { locally } from "../../local/local-failure.ts";
import { formatTime, withOwnCommands } from "../../output.ts";
import { localFolder, wholeNumber, yesOption } from "../../values.ts";

const script = path.resolve(import.meta.dirname, "../../../../master/src/recovery/main.ts");

export const masterRecover = defineCommand({
  name: "master recover",
  summary: "recover a cluster from one surviving master",
  details:
    "Use this command if most masters are permanently lost, or if the log of the only master is lost. Stop all masters first. See /help/administration/recover-from-a-failure in the web app.",
  options: {
    data: {
      value: localFolder,
      help: "the folder of the surviving master, such as data/master-1 (default: the only master in this machine's data folder)",
    },
    discardFrom: {
      value: wholeNumber(),
      help: "discard this log entry and all later entries; use it if no master can apply the entry",
    },
    dryRun: { help: "show the state of this master without changing anything" },
    yes: yesOption,
  },
  examples: ["holdfast master recover --data data/master-1 --dry-run"],
  async run({ data: folder, discardFrom, dryRun, yes }, { output, terminal }) {
    // The module is imported on demand, so that other commands start faster.
    const { askScript, requireUnlocked } = await import("@holdfast/runtime/node");
    requireUnlocked(folder ?? (await localDataFolder(undefined)));
    const data = folder === undefined ? await findOnlyMaster() : path.resolve(folder);
    if (existsSync(data) && statSync(data).uid !== process.getuid?.())
      throw new HoldfastError(
        "denied",
        `Run this command as the owner of ${data}, for example with "sudo -u holdfast". Otherwise Holdfast would not be able to read the new files.`,
      );
    const place = discardFrom === undefined ? [data] : [data, String(discardFrom)];
    const known = (await askScript(script, ["inspect", ...place])) as MasterKnowledge;
    for (const line of describe(known)) output.line(line);
    if (discardFrom !== undefined) output.line(`Entry ${discardFrom} and all later changes will be discarded.`);
    if (dryRun) return output.document({ ...known, isRecovered: false });
    if (!yes) {
      if (!terminal.isInteractive) throw new UsageError("Nothing was changed. Add --yes to confirm.");
      if ((await terminal.ask('Type "recover" to continue: ')).trim() !== "recover")
        throw new HoldfastError("cancelled", "Nothing was changed.");
    }
    const recovered = (await askScript(script, ["recover", ...place])) as MasterKnowledge;
    output.document({ ...recovered, isRecovered: true });
    const others = known.otherIds.length === 0 ? "" : ". The other masters rejoin when they start with empty folders";
    output.line(
      `master-${known.id} was recovered and can now run without the other masters. Start the cluster as usual${others}.`,
    );
    const advice = recovered.suspension && describeSuspension(recovered.suspension);
    if (advice !== undefined) output.line(withOwnCommands(adviceText(advice)));
    output.line(withOwnCommands(copyAdvice));
  },
});

/** Returns the folder of the only master in this machine's data folder. Errors: `UsageError`, `denied`, `notFound`. */
async function findOnlyMaster(): Promise<string> {
  const dataPath = await localDataFolder(undefined);
  const names = await locally(dataPath, "read", () => readdir(dataPath));
  const folders = names.filter((name) => masterFolderPattern.test(name)).map((name) => path.join(dataPath, name));
  const [only, ...others] = folders;
  if (only !== undefined && others.length === 0) return only;
  const found = only === undefined ? "no master" : `several masters (${folders.join(", ")})`;
  throw new UsageError(`${dataPath} contains ${found}. Specify the folder of the surviving master with --data.`);
}

function describe(known: MasterKnowledge): readonly string[] {
  const { id, otherIds, fileCount, lastChangeAtMs, lastTerm, lastIndex, unappliedCount, logDamage } = known;
  const others = new Intl.ListFormat("en").format(otherIds.map((other) => `master-${other}`));
  return [
    `master-${id} has all changes up to ${formatTime(lastChangeAtMs)} (term ${lastTerm}, entry ${lastIndex}). Files: ${fileCount}.`,
    ...(unappliedCount === 0 ? [] : [`Later log entries that will also be kept: ${unappliedCount}.`]),
    ...(logDamage === "" ? [] : [`All later changes are lost: ${logDamage}.`]),
    ...(others === ""
      ? ["It has no record of other masters. Continue only if there is no other master and no newer backup."]
      : [
          `Changes that only ${others} received will be lost, even if you find their folders later.`,
          "This can include recent uploads, renames, deletions, password changes and revoked shares.",
          "If a revocation may have been lost, public links, app passwords and S3 keys are suspended until their owners confirm them.",
          "Continue only if the other masters are permanently lost. If several survived, recover the master with the highest term, and then the highest entry.",
        ]),
  ];
}

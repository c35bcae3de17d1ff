import { existsSync, statSync } from "node:fs";
import { describeSuspension, HoldfastError, type SuspensionReason } from "@holdfast/base";
import { defineCommand } from "../command.ts";
import { UsageError } from "../exit-code.ts";
import { formatTime } from "../output.ts";
import { localFolder, wholeNumber, yesOption } from "../values.ts";
import path from "node:path";

const script = path.resolve(import.meta.dirname, "../../../master/src/recovery/main.ts");

/** The answer of the recovery script. `MasterKnowledge` in packages/master documents the fields. */
interface Knowledge {
  readonly id: number;
  readonly otherIds: readonly number[];
  readonly fileCount: number;
  readonly lastChangeAtMs: number;
  readonly lastTerm: number;
  readonly lastIndex: number;
  readonly unappliedCount: number;
  readonly logDamage: string;
  readonly suspension?: SuspensionReason;
}

export const masterRecover = defineCommand({
  name: "master recover",
  summary: "let a master that survived lead alone",
  details:
    "Use it after most masters, or the log of the only one, were lost permanently. Stop all masters first. See docs/administration/recover-from-a-failure.md.",
  options: {
    data: {
      value: localFolder,
      isRequired: true,
      help: "the folder of the master that survived, such as data/master-1",
    },
    discardFrom: {
      value: wholeNumber(),
      help: "discard the log from this entry on, if no master can apply that entry",
    },
    dryRun: { help: "only show what this master knows" },
    yes: yesOption,
  },
  examples: ["holdfast master recover --data data/master-1 --dry-run"],
  async run({ data: folder, discardFrom, dryRun, yes }, { output, terminal }) {
    const data = path.resolve(folder);
    if (existsSync(data) && statSync(data).uid !== process.getuid?.())
      throw new HoldfastError(
        "denied",
        `Run this as the owner of ${data}, who could not read the new files otherwise.`,
      );
    // Imported here so that other commands start faster.
    const { askScript } = await import("@holdfast/runtime/node");
    const place = discardFrom === undefined ? [data] : [data, String(discardFrom)];
    const known = (await askScript(script, ["inspect", ...place])) as Knowledge;
    for (const line of describe(known)) output.line(line);
    if (discardFrom !== undefined) output.line(`Entry ${discardFrom} and all later changes will be discarded.`);
    if (dryRun) return output.document({ ...known, isRecovered: false });
    if (!yes) {
      if (!terminal.isInteractive) throw new UsageError("Nothing was changed. Add --yes to go on.");
      if ((await terminal.ask('Type "recover" to go on: ')).trim() !== "recover")
        throw new HoldfastError("cancelled", "Nothing was changed.");
    }
    const recovered = (await askScript(script, ["recover", ...place])) as Knowledge;
    output.document({ ...recovered, isRecovered: true });
    const others = known.otherIds.length === 0 ? "" : "; the others join it with empty folders";
    output.line(`master-${known.id} can lead alone now. Start the cluster as before${others}.`);
    const advice = recovered.suspension && describeSuspension(recovered.suspension);
    if (advice !== undefined) output.line(`${advice.title}. ${advice.cause} ${advice.action}`);
  },
});

function describe(known: Knowledge): readonly string[] {
  const { id, otherIds, fileCount, lastChangeAtMs, lastTerm, lastIndex, unappliedCount, logDamage } = known;
  const others = new Intl.ListFormat("en").format(otherIds.map((other) => `master-${other}`));
  return [
    `master-${id} knows what happened up to ${formatTime(lastChangeAtMs)} (term ${lastTerm}, entry ${lastIndex}). Files: ${fileCount}.`,
    ...(unappliedCount === 0 ? [] : [`Later entries in its log, which are kept too: ${unappliedCount}.`]),
    ...(logDamage === "" ? [] : [`Anything later is lost: ${logDamage}.`]),
    ...(others === ""
      ? ["It knows of no other master. Go on unless there is one, or a backup that is newer."]
      : [
          `Whatever only ${others} knew is lost, even if their folders turn up again:`,
          "later uploads, renames, deletions, new passwords and revoked shares.",
          "If a revocation may be lost, links, app passwords and S3 keys are suspended until their owners confirm them.",
          "Go on only if they are lost permanently. Of several survivors, recover the one with the highest term, then entry.",
        ]),
  ];
}

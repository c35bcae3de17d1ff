import { counted, retentionDaysMax } from "@holdfast/base";
import { sendCommand } from "../admin/carry-out.ts";
import { readFleet } from "../admin/fleet-view.ts";
import { defineCommand } from "../command.ts";
import { UsageError } from "../exit-code.ts";
import { folderAt, remoteFolderPath } from "../remote-path.ts";
import { openSession } from "../session.ts";
import { confirm } from "../terminal.ts";
import { sendChange } from "../transfer/retry.ts";
import { oneOf, wholeNumber, yesOption } from "../values.ts";

export const objectLockEnable = defineCommand({
  name: "s3 object-lock enable",
  summary: "turn on Object Lock for a folder, or change its default retention",
  details:
    "You cannot turn Object Lock off again. With a default retention, every file that is stored in the folder is locked for that period. In compliance mode, nobody can delete a locked file, including you. Without --days, new files are not locked by default.",
  arguments: {
    path: { value: remoteFolderPath, help: "a folder that you own, or a folder in a team folder that you manage" },
  },
  options: {
    days: { value: wholeNumber(retentionDaysMax), help: "the default retention period, in days" },
    mode: {
      value: oneOf("governance", "compliance"),
      help: "the retention mode; governance mode can be bypassed through S3",
    },
    yes: yesOption,
  },
  examples: ["holdfast s3 object-lock enable /vault --days 30 --mode compliance"],
  async run({ path, days, mode, yes }, { output, terminal }) {
    if ((days === undefined) !== (mode === undefined)) throw new UsageError("Use --days and --mode together.");
    const session = await openSession();
    const { entryId } = await folderAt(session, path);
    if (terminal.isInteractive && !yes)
      await confirm(terminal, `Turn on Object Lock for ${path}? This cannot be undone.`);
    await sendChange(session.devices.enableObjectLock, {
      entryId,
      defaultMode: mode?.toUpperCase(),
      defaultDays: days,
    });
    output.document({ path, entryId: String(entryId), days: days ?? null, mode: mode ?? null });
    const retention =
      days === undefined ? "no default retention" : `a default retention of ${counted(days, "day")} (${mode})`;
    output.line(`${path} has Object Lock with ${retention}.`);
  },
});

export const adminMaxRetention = defineCommand({
  name: "admin max-retention",
  summary: "show or set the longest retention that Object Lock accepts",
  details:
    "The limit applies to default retentions and to locks in compliance mode. It does not apply to a date in governance mode, which the owner can remove. Existing locks keep their dates.",
  arguments: { days: { value: wholeNumber(retentionDaysMax), isOptional: true, help: "a number of days" } },
  examples: ["holdfast admin max-retention", "holdfast admin max-retention 3650"],
  async run({ days }, context) {
    const session = await openSession();
    if (days !== undefined) await sendCommand(session, { case: "setRetentionLimit", value: { days } }, context);
    const { retentionLimitDays } = await readFleet(session);
    context.output.document({ days: retentionLimitDays });
    context.output.line(`Object Lock accepts a retention of at most ${counted(retentionLimitDays, "day")}.`);
  },
});

import { isHoldfastError, must, quoteForShell } from "@holdfast/base";
import { WarningService, type Warning } from "@holdfast/proto/rewind/v1/warnings";
import { defineCommand } from "../../command.ts";
import { formatTime, isoTime, printable, withOwnCommands, type Output } from "../../output.ts";
import type { Profile } from "../../profile.ts";
import { edgeClient, openSession } from "../../session.ts";
import { sendChange, withRetries } from "../../transfer/retry.ts";
import { wholeNumber } from "../../values.ts";
import { consentOption } from "../consent.ts";
import { runRewind, trashNewOption } from "../rewind.ts";

const idArgument = { id: { value: wholeNumber(Number.MAX_SAFE_INTEGER), help: "the id from warnings ls" } };

function sentenceOf({ who, text }: Warning): string {
  return printable(`${who} ${text}.`);
}

/** Tells the user on standard error if a warning about mass changes is waiting for an answer. */
export async function noteWarnings(profile: Profile, output: Output): Promise<void> {
  try {
    const [newest] = (await edgeClient(WarningService, profile).listWarnings({})).warnings;
    if (newest !== undefined) output.note(`Warning: ${sentenceOf(newest)} Run "holdfast warnings ls" to respond.`);
  } catch (error) {
    // Guests and app passwords for one folder have no warnings. The notice must also not fail a command
    // that has done its work, and the next command shows it again.
    if (!isHoldfastError(error)) throw error;
  }
}

export const warningsLs = defineCommand({
  name: "warnings ls",
  summary: "list the warnings about devices that changed or deleted many files",
  examples: ["holdfast warnings ls"],
  async run(_given, { output, signal }) {
    const client = edgeClient(WarningService, (await openSession()).profile);
    const { warnings } = await withRetries(() => client.listWarnings({}, { signal }), signal);
    output.document({
      warnings: warnings.map((warning) => ({
        id: warning.warningId,
        text: `${warning.who} ${warning.text}`,
        by: warning.changer?.email,
        device: warning.changer?.device,
        fileCount: warning.fileCount,
        lostCount: warning.lostCount,
        firstAt: isoTime(warning.firstAtMs),
        lastAt: isoTime(warning.lastAtMs),
        canDisconnect: warning.canDisconnect,
      })),
    });
    if (warnings.length === 0) output.line("No warnings.");
    for (const warning of warnings) {
      output.line(`${warning.warningId}  ${formatTime(warning.firstAtMs)}  ${sentenceOf(warning)}`);
      for (const advice of adviceFor(warning)) output.line(withOwnCommands(`    ${advice}`));
    }
  },
});

function adviceFor(warning: Warning): readonly string[] {
  const { warningId, isOwn, changer, appFolderPath } = warning;
  const folder = quoteForShell(printable(appFolderPath));
  const isOwnSession = isOwn && (changer?.changer?.deviceId === 0n || changer?.isRewind === true);
  return [
    ...(isOwn ? [] : ["If you did not expect this, remove their access first: holdfast share rm PATH PERSON"]),
    ...(isOwnSession ? ["If this was not you, first change your password on the Security page of the web app."] : []),
    ...remediesFor(warning),
    ...(appFolderPath === ""
      ? []
      : [`If an app routinely deletes its own files there: holdfast folder set ${folder} --app-data on`]),
    `If the changes were intended: holdfast warnings dismiss ${warningId} --mute`,
  ];
}

function remediesFor({ warningId, canDisconnect, fileCount, lostCount }: Warning): readonly string[] {
  if (lostCount >= fileCount)
    return [
      "These files were deleted or overwritten permanently, so only a backup can bring them back.",
      ...(canDisconnect ? [`To disconnect the device: holdfast warnings dismiss ${warningId} --disconnect`] : []),
    ];
  return [
    ...(lostCount > 0 ? [`A rewind can't bring back ${lostCount} of these files.`] : []),
    canDisconnect
      ? `To disconnect the device and undo its changes: holdfast warnings rewind ${warningId} --disconnect`
      : `To undo the changes: holdfast warnings rewind ${warningId}`,
  ];
}

export const warningsRewind = defineCommand({
  name: "warnings rewind",
  summary: "undo the changes in a warning",
  details: 'The command runs "holdfast rewind" with the folder, the device and the time of the warning.',
  arguments: idArgument,
  options: {
    disconnect: {
      help: "first revoke the device's app password or S3 key and pause its lifecycle rules, even with --dry-run",
    },
    trashNew: trashNewOption,
    dryRun: { help: "show what the rewind would change, without changing any files" },
    yes: consentOption,
  },
  examples: ["holdfast warnings rewind 7 --disconnect"],
  async run({ id, disconnect, trashNew, dryRun, yes }, context) {
    const { output, signal } = context;
    const session = await openSession();
    const client = edgeClient(WarningService, session.profile);
    const warningId = BigInt(id);
    if (disconnect) {
      await sendChange(client.disconnectDevice, { warningId }, signal);
      output.line("The device has been disconnected.");
    }
    const { terms, path } = await withRetries(() => client.getWarningTerms({ warningId }, { signal }), signal);
    await runRewind(session, { path, terms: must(terms, "the answer has terms"), trashNew, dryRun, yes }, context);
  },
});

export const warningsDismiss = defineCommand({
  name: "warnings dismiss",
  summary: "close a warning without changing any files",
  arguments: idArgument,
  options: {
    mute: { help: "do not warn about this device again for 30 days" },
    disconnect: { help: "first revoke the device's app password or S3 key and pause its lifecycle rules" },
  },
  examples: ["holdfast warnings dismiss 7 --mute"],
  async run({ id, mute, disconnect }, { output, signal }) {
    const client = edgeClient(WarningService, (await openSession()).profile);
    if (disconnect) {
      await sendChange(client.disconnectDevice, { warningId: BigInt(id) }, signal);
      output.line("The device has been disconnected.");
    }
    await sendChange(client.dismissWarning, { warningId: BigInt(id), mutes: mute }, signal);
    output.document({ id, isMuted: mute });
    output.line(`Dismissed the warning.${mute ? " You will not be warned about this device for 30 days." : ""}`);
  },
});

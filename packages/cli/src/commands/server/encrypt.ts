import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { counted, formatBytes, listWords, type EncryptResult, type UnlockReview } from "@holdfast/base";
import { defineCommand, type CommandContext } from "../../command.ts";
import { UsageError } from "../../exit-code.ts";
import { localDataFolder } from "../../local/data-folder.ts";
import { withOwnCommands } from "../../output.ts";
import { askYesOrNo } from "../../terminal.ts";
import { duration, localEntry, localFolder } from "../../values.ts";
import { machineOptions } from "./start.ts";

const script = path.resolve(import.meta.dirname, "../../../../supervisor/src/encryption/main.ts");
const guide = "/help/administration/encrypt-data-at-rest in the web app";
const pollMs = 1000;

const keyFile = {
  value: localEntry,
  help: "read the backup key from this file (default: ask for it, or read it from standard input)",
} as const;

/** Runs one action of the script. */
type Ask = <Answer>(action: string, fields?: object) => Promise<Answer>;

async function openScript(
  given: Readonly<Record<"data" | "config" | "keyFile", string | undefined>>,
  { signal }: CommandContext,
): Promise<{ readonly dataPath: string; readonly ask: Ask }> {
  // The module is imported on demand, so that other commands start faster.
  const { askScript } = await import("@holdfast/runtime/node");
  const dataPath = await localDataFolder(given.data, given.config);
  const absolute = (file: string | undefined) => (file && file !== "-" ? path.resolve(file) : file);
  const request = { dataPath, config: absolute(given.config), keyFile: absolute(given.keyFile) };
  const ask = (action: string, fields = {}) =>
    askScript(script, [JSON.stringify({ ...request, action, ...fields })], { sharesInput: true, signal });
  return { dataPath, ask: ask as Ask };
}

export const encrypt = defineCommand({
  name: "encrypt",
  summary: "encrypt the data folder of this machine while it is stopped",
  details: `You must enter the backup key, which unlocks the machine if no other machine is running. You can interrupt this command and run it again. It also works on an empty folder, before the first start. See ${guide}.`,
  options: {
    ...machineOptions,
    moreData: { value: localFolder, isRepeated: true, help: "also encrypt the folder of an additional disk" },
    keyFile,
    volume: { help: "only create a disk key for a LUKS or ZFS volume that you encrypt yourself" },
  },
  examples: ["sudo holdfast encrypt", "holdfast encrypt --data /srv/holdfast --key-file /media/usb/backup.key"],
  async run(given, context) {
    const { output } = context;
    const { dataPath, ask } = await openScript(given, context);
    const moreData = given.moreData.map((folder) => path.resolve(folder));
    const converted = await ask<EncryptResult>(given.volume ? "encryptVolume" : "encrypt", { moreData });
    const { folders, fileCount, bytes, hadData } = converted;
    output.document(converted);
    const say = (text: string): void => output.line(withOwnCommands(text));
    if (folders.length === 0)
      return say(`Holdfast already manages the encryption of ${dataPath}. Nothing was changed.`);
    if (given.volume)
      return say("The disk key was created. To add it to your volume, use the output of: holdfast unlock --print");
    const moved = fileCount === 0 ? "" : ` (${counted(fileCount, "file")}, ${formatBytes(bytes)})`;
    say(`${listWords(folders)} ${folders.length === 1 ? "is" : "are"} now encrypted${moved}. You can start Holdfast.`);
    if (hadData)
      say(
        `The old, unencrypted data remains in the disk's free space until it is overwritten, and may include the backup key. When all machines are encrypted, overwrite the free space and change the backup key. See ${guide}.`,
      );
  },
});

export const unlock = defineCommand({
  name: "unlock",
  summary: "unlock this machine with the backup key, and approve other locked machines",
  details: `Use this command after all machines were switched off. If this machine has a master, it then lists the other machines that are waiting, and asks whether to unlock them. It exits with code 5 if the key is wrong. See ${guide}.`,
  options: {
    ...machineOptions,
    keyFile,
    yes: { short: "y", help: "approve all waiting machines without asking" },
    wait: { value: duration, default: "30s", help: "how long to wait for the other machines to ask" },
    check: { help: "check the backup key on an unlocked machine, and confirm to the cluster that you have it" },
    print: {
      help: "only print the disk key for cryptsetup or zfs; it comes from the masters unless you add --key-file",
    },
  },
  examples: ["sudo holdfast unlock", "holdfast unlock --key-file /media/usb/backup.key --yes"],
  async run(given, context) {
    const { output } = context;
    if (given.print && given.check) throw new UsageError("Specify either --print or --check.");
    const { dataPath, ask } = await openScript(given, context);
    if (given.print) {
      const diskKey = await ask<string>("print");
      // cryptsetup would treat a line break as part of the key.
      if (!output.isJson) process.stdout.write(process.stdout.isTTY ? `${diskKey}\n` : diskKey);
      return output.document({ diskKey });
    }
    const { wasLocked } = await ask<{ readonly wasLocked: boolean }>(given.check ? "check" : "unlock");
    if (given.check) output.line(`This backup key unlocks ${dataPath}.`);
    else output.line(`${dataPath} ${wasLocked ? "is now" : "is already"} unlocked.`);
    const others = given.check ? {} : await approveOthers(ask, given, context);
    output.document({ wasLocked, ...others });
  },
});

/** Offers each waiting machine for approval, until no more machines are expected or the time is up. */
async function approveOthers(
  ask: Ask,
  { yes, wait }: { readonly yes: boolean; readonly wait: number },
  { output, terminal, signal }: CommandContext,
): Promise<Readonly<Record<"approved" | "waiting", readonly string[]>>> {
  const decisions = new Map<string, { readonly name: string; readonly isApproved: boolean }>();
  const startedAtMs = performance.now();
  for (let hasSaidSo = false; ; await delay(pollMs, undefined, { signal })) {
    const isLate = performance.now() - startedAtMs >= wait;
    const review = await ask<UnlockReview>("review");
    if (review.kind === "noMaster") break;
    for (const machine of review.kind === "answered" ? review.waiting : []) {
      const { name, address, lastHost } = machine;
      if (decisions.has(`${name} ${address}`)) continue;
      const place = address === lastHost ? address : `${address}, but it last ran at ${lastHost}`;
      const sentence = `${name} is waiting to be unlocked. Its request comes from ${place}.`;
      const isApproved = yes || (terminal.isInteractive && (await askYesOrNo(terminal, `${sentence} Unlock it?`)));
      decisions.set(`${name} ${address}`, { name, isApproved });
      if (isApproved) await ask("review", { approved: [machine] });
      if (isApproved) output.line(`${name} at ${address} was approved.`);
      else if (!terminal.isInteractive) output.note(`${sentence} To approve it, run: holdfast unlock --yes`);
    }
    const reason = explainWaiting(review);
    if (reason === undefined) break;
    if (isLate) {
      output.note(`${reason} To approve other machines later, run: holdfast unlock`);
      break;
    }
    if (!hasSaidSo) output.note("Waiting for the other machines. You can stop waiting with Ctrl+C.");
    hasSaidSo = true;
  }
  const namesOf = (wanted: boolean) => [...decisions.values()].filter((each) => each.isApproved === wanted);
  return { approved: namesOf(true).map(({ name }) => name), waiting: namesOf(false).map(({ name }) => name) };
}

/** Returns why more machines may still ask to be unlocked, or undefined if none will. */
function explainWaiting(review: Exclude<UnlockReview, { kind: "noMaster" }>): string | undefined {
  if (review.kind === "noAnswer")
    return review.isRunning
      ? "No master has answered yet."
      : "Holdfast is not running on this machine. Start it first.";
  const { silentNames } = review;
  if (silentNames.length === 0) return undefined;
  return `${listWords(silentNames)} ${silentNames.length === 1 ? "has" : "have"} not asked to be unlocked yet.`;
}

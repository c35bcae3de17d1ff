import { mkdir, realpath } from "node:fs/promises";
import { HoldfastError, isSystemError } from "@holdfast/base";
import { defineCommand, type Command } from "../command.ts";
import { exitCodes, ExitSignal } from "../exit-code.ts";
import { locally } from "../local/local-failure.ts";
import { formatTime } from "../output.ts";
import { folderAt, remoteFolderPath } from "../remote-path.ts";
import { openSession } from "../session.ts";
import { describeAttention, findSyncedFolder, readStatus, writeAnswer } from "../sync/status-file.ts";
import type { StoredStatus } from "../sync/status-file.ts";
import { localFolder, remoteText } from "../values.ts";

export const sync = defineCommand({
  name: "sync",
  summary: "keep a local folder and a remote folder equal",
  details:
    "Changes travel in both directions until you press Ctrl+C. If a file has changed on both sides, the local one becomes a conflicted copy. Replaced and deleted files stay in LOCAL/.holdfast/trash for 30 days. Patterns in LOCAL/.holdfastignore are not synced.",
  arguments: {
    local: { value: { ...localFolder, name: "LOCAL" }, help: "the local folder, which is created if necessary" },
    remote: { value: { ...remoteFolderPath, name: "REMOTE" }, help: "an existing folder on the server" },
  },
  options: {
    once: { help: "exit when the folders are equal, or with code 8 if some items cannot be synced" },
    dryRun: { help: "only list the first steps; a new folder stands for everything in it" },
    exclude: { value: remoteText, isRepeated: true, help: "a subfolder or file that is left alone on both sides" },
  },
  examples: ["holdfast sync ~/Holdfast /", "holdfast sync work /Work --once --exclude Archive"],
  async run({ local, remote: path, once, dryRun, exclude: excluded }, context) {
    const session = await openSession();
    const { entryId } = await folderAt(session, path);
    const root = await locally(local, "written", async () => {
      await mkdir(local, { recursive: true });
      return realpath(local);
    });
    const { SyncedFolder } = await import("../sync/synced-folder.ts");
    using folder = new SyncedFolder({ session, root, remote: { path, entryId }, excluded }, context);
    if (dryRun) return await folder.preview();
    if (!once) {
      context.output.note(`Keeping ${root} equal to ${path}. Press Ctrl+C to stop.`);
      return await folder.syncContinuously();
    }
    const status = await folder.syncOnce();
    const document = { messageType: "summary", ...status };
    if (!status.isUpToDate) throw new ExitSignal(exitCodes.partial, "Some items are not synced.", document);
    context.output.record(document);
    context.output.line("The folders are equal.");
  },
});

const folderArgument = {
  local: { value: localFolder, isOptional: true, help: "the synced folder; by default, the one that you are in" },
} as const;

export const syncStatus = defineCommand({
  name: "sync status",
  summary: "show whether a synced folder is up to date, and what needs your attention",
  arguments: folderArgument,
  examples: ["holdfast sync status ~/Holdfast"],
  async run({ local = "." }, { output }) {
    const { root, status } = statusOf(local);
    const { remote, isUpToDate, sinceMs, error, stuck, conflicts, held } = status;
    const isRunning = isAlive(status.pid);
    output.document({ local: root, remote, isRunning, isUpToDate, sinceMs, error, stuck, conflicts, held });
    const state = isUpToDate ? "up to date" : "not up to date";
    output.line(
      isRunning
        ? `${root} is syncing with ${remote}, and is ${state}.`
        : `${root} is not syncing now. It was ${state} with ${remote} at ${formatTime(sinceMs)}.`,
    );
    for (const line of [...(error === undefined ? [] : [error]), ...describeAttention(status)]) output.line(line);
  },
});

/** Answers the question that a large deletion raises with yes. */
export const syncConfirm = answerCommand("confirm", "let a large deletion that is waiting proceed");
/** Answers the same question with no. */
export const syncRestore = answerCommand("restore", "bring back the files of a large deletion that is waiting");

function answerCommand(choice: "confirm" | "restore", summary: string): Command {
  return defineCommand({
    name: `sync ${choice}`,
    summary,
    arguments: folderArgument,
    examples: [`holdfast sync ${choice} ~/Holdfast`],
    async run({ local = "." }, { output }) {
      const { root, status } = statusOf(local);
      if (status.held.length === 0) throw new HoldfastError("precondition", `No deletion is waiting in ${root}.`);
      await locally(root, "written", async () => writeAnswer(root, { choice, held: status.held }));
      const when = isAlive(status.pid) ? "in a few seconds" : "when you next run `holdfast sync`";
      output.document({ local: root, choice });
      output.line(`The files will be ${choice === "confirm" ? "deleted" : "restored"} ${when}.`);
    },
  });
}

function statusOf(local: string): { readonly root: string; readonly status: StoredStatus } {
  const root = findSyncedFolder(local);
  const status = readStatus(root);
  if (status !== undefined) return { root, status };
  throw new HoldfastError("precondition", `The status of ${root} is unknown until the next \`holdfast sync\`.`);
}

function isAlive(pid: number | undefined): boolean {
  try {
    return pid !== undefined && process.kill(pid, 0);
  } catch (error) {
    return isSystemError(error) && error.code === "EPERM";
  }
}

/** The two files through which `sync status`, `sync confirm` and `sync restore` talk to the process that syncs. */
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { counted, HoldfastError, ignoreSystemError } from "@holdfast/base";
import { stateFolderName, type HeldDeletion, type SyncStatus } from "@holdfast/sync";
import { printable } from "../output.ts";

export interface StoredStatus extends SyncStatus {
  readonly remote: string;
  /** When this status began, in ms since 1970. */
  readonly sinceMs: number;
  /** The process that is syncing, or undefined once it has stopped. */
  readonly pid: number | undefined;
  /** The error that has interrupted the last pass. */
  readonly error: string | undefined;
}

/** The user's decision about the deletions that they have seen. */
interface Answer {
  readonly choice: "confirm" | "restore";
  readonly held: readonly HeldDeletion[];
}

/** Returns the synced folder that contains a path. Errors: notFound. */
export function findSyncedFolder(start: string): string {
  for (let folder = path.resolve(start); ; folder = path.dirname(folder)) {
    if (existsSync(fileIn(folder, "status"))) return folder;
    if (folder === path.dirname(folder))
      throw new HoldfastError(
        "notFound",
        `${path.resolve(start)} is not a synced folder. Run: holdfast sync LOCAL REMOTE`,
      );
  }
}

/** Returns the last status of a synced folder, or undefined if its file is missing or damaged. */
export function readStatus(root: string): StoredStatus | undefined {
  return read(root, "status") as StoredStatus | undefined;
}

/** The status is only information, so a full disk must not stop the sync here. */
export function writeStatus(root: string, status: StoredStatus): void {
  try {
    write(root, "status", status);
  } catch (error) {
    ignoreSystemError(error);
  }
}

/** Leaves an answer for the next pass. Disk errors are passed on. */
export function writeAnswer(root: string, answer: Answer): void {
  write(root, "answer", answer);
}

/** Uses up the user's answer. It does not count if more would be deleted now than the user was told. */
export function takeAnswer(root: string, held: readonly HeldDeletion[]): Answer["choice"] | undefined {
  const answer = read(root, "answer") as Answer | undefined;
  rmSync(fileIn(root, "answer"), { force: true });
  const wasShown = ({ side, fileCount }: HeldDeletion): boolean =>
    answer?.held.some((one) => one.side === side && one.fileCount >= fileCount) === true;
  return answer?.choice === "restore" || held.every(wasShown) ? answer?.choice : undefined;
}

/** Returns a sentence for everything that needs the user's attention. */
export function describeAttention({ stuck, conflicts, held }: SyncStatus): string[] {
  return [
    ...held.map(({ side, fileCount }) => {
      const [there, here] = side === "local" ? ["the server", "this computer"] : ["this computer", "the server"];
      return `waiting: ${counted(fileCount, "file")} disappeared from ${there}. In the synced folder, run \`holdfast sync confirm\` to delete them from ${here} too, or \`holdfast sync restore\` to bring them back.`;
    }),
    ...stuck.map((item) => `not synced: ${item.path}: ${item.reason}`),
    ...conflicts.map((copy) => `conflict: ${copy}: Keep what you need from this copy, and then delete or rename it.`),
  ].map(printable);
}

function fileIn(root: string, name: "status" | "answer"): string {
  return path.join(root, stateFolderName, `${name}.json`);
}

function read(root: string, name: "status" | "answer"): unknown {
  try {
    return JSON.parse(readFileSync(fileIn(root, name), "utf8"));
  } catch (error) {
    return error instanceof SyntaxError ? undefined : ignoreSystemError(error);
  }
}

function write(root: string, name: "status" | "answer", value: StoredStatus | Answer): void {
  writeFileSync(`${fileIn(root, name)}.new`, JSON.stringify(value));
  renameSync(`${fileIn(root, name)}.new`, fileIn(root, name));
}

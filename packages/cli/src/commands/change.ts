import { HoldfastError, must } from "@holdfast/base";
import { defineCommand } from "../command.ts";
import { UsageError } from "../exit-code.ts";
import {
  entryAt,
  findEntry,
  folderAt,
  isFolder,
  isSharedWithMe,
  remoteFolderPath,
  remotePath,
  sharedWithMePath,
  splitPath,
} from "../remote-path.ts";
import { openSession, type Session } from "../session.ts";
import { sendChange, withRetries } from "../transfer/retry.ts";
import { remoteText } from "../values.ts";
import { awaitCopy } from "./copy.ts";
import { placementArguments, placements } from "./placements.ts";

/** Creates a folder, with `withParents` also its missing parents. Returns its id. */
export async function makeFolder(session: Session, path: string, withParents: boolean): Promise<bigint> {
  if (path === "/") return (await entryAt(session, "/")).entryId;
  const { folder, name } = splitPath(path);
  // Nothing can be created directly in "Shared with me", but a folder that is already there counts as existing.
  const received = [path, folder].includes(sharedWithMePath) ? await findEntry(session, path) : undefined;
  if (received !== undefined) {
    if (withParents && isFolder(received)) return received.entryId;
    throw new HoldfastError("nameTaken", `${path} exists.`);
  }
  const parentId = withParents ? await ensureFolder(session, folder) : (await folderAt(session, folder)).entryId;
  const { entry } = await sendChange(session.drive.createFolder, { parentId, name, keepExisting: withParents });
  if (entry === undefined)
    throw new HoldfastError("internal", `The server did not say which folder it made for ${path}.`);
  return entry.entryId;
}

async function ensureFolder(session: Session, path: string): Promise<bigint> {
  const found = await findEntry(session, path);
  if (found === undefined) return makeFolder(session, path, true);
  if (!isFolder(found))
    throw new HoldfastError("precondition", `${path} is a file, not a folder. Nothing was changed.`);
  return found.entryId;
}

export const mkdir = defineCommand({
  name: "mkdir",
  summary: "make folders",
  arguments: { path: { value: remoteFolderPath, isRepeated: true, help: "the new folders" } },
  options: { parents: { short: "p", help: "make missing parents too; a folder that exists is no error" } },
  examples: ["holdfast mkdir -p /Photos/2026/Summer"],
  async run({ path: paths, parents }, { output }) {
    const session = await openSession();
    const made: { path: string; entryId: string }[] = [];
    for (const path of paths) {
      if (path === "/" && !parents) throw new HoldfastError("nameTaken", "/ exists.");
      made.push({ path, entryId: String(await makeFolder(session, path, parents)) });
    }
    output.document({ folders: made });
  },
});

export const rm = defineCommand({
  name: "rm",
  summary: "move to the trash, or delete permanently",
  details: 'What is directly in "/Shared with me" is only hidden.',
  arguments: { path: { value: remoteText, isRepeated: true, help: "files or folders" } },
  options: {
    recursive: { short: "r", help: "remove folders with all they hold" },
    forever: { help: "delete permanently; each PATH must then begin with /" },
  },
  examples: ["holdfast rm /draft.txt", "holdfast rm -r --forever /Old"],
  async run({ path: typed, recursive, forever }, { output }) {
    const paths = typed.map(remotePath);
    // The shell expands * to the names of local files, which must not permanently delete remote files of the same
    // names.
    const relative = forever ? typed.find((word) => !word.startsWith("/")) : undefined;
    if (relative !== undefined)
      throw new UsageError(`To delete permanently, give the whole path: /${relative}. Nothing was deleted.`);
    const session = await openSession();
    for (const path of paths) {
      if (path === "/") throw new UsageError("The root folder cannot be removed.");
      const entry = await entryAt(session, path);
      const isReceived = isSharedWithMe(entry.parentId);
      const onlyIfEmpty = isFolder(entry) && !recursive && !isReceived;
      if (onlyIfEmpty && entry.childCount > 0 && !isSharedWithMe(entry.entryId)) {
        throw new HoldfastError(
          "notEmpty",
          `${path} is a folder that is not empty. Nothing was removed; use -r to remove it with all it holds.`,
        );
      }
      if (forever) await sendChange(session.drive.purgeEntry, { entryId: entry.entryId });
      else await sendChange(session.drive.trashEntry, { entryId: entry.entryId, onlyIfEmpty });
      output.record({ path, removed: forever ? "forever" : isReceived ? "hidden" : "trash" });
      if (isReceived) output.line(`${path} is only hidden; "holdfast share unhide" shows it again.`);
    }
  },
});

export const mv = defineCommand({
  name: "mv",
  summary: "rename or move",
  details:
    "It never replaces what has that name already. What you move into a team folder or a shared folder gets that folder's owner, and keeps its versions, shares and links. If you move someone else's file to another owner, it is copied, and the original goes to its owner's trash.",
  arguments: placementArguments,
  examples: ["holdfast mv /draft.txt /letter.txt", "holdfast mv /a.jpg /b.jpg /Photos"],
  async run(given, { output, signal }) {
    const session = await openSession();
    for await (const { source, target, entry, request } of placements(session, given)) {
      const moved = await withRetries(() => session.drive.moveEntry(request));
      const { entryId } = must(moved.entry, "the answer names what was moved");
      const isCopy = entryId !== entry.entryId;
      if (isCopy && isFolder(entry)) await awaitCopy(session, { entryId, target, source: entry }, { output, signal });
      output.record({ source, target, ...(isCopy ? { isCopy, entryId: String(entryId) } : {}) });
      if (isCopy)
        output.line(
          `You may not give ${source} to another owner, so ${target} is a copy. The original is in its owner's trash.`,
        );
    }
  },
});

import { HoldfastError, must, isVirtualFolder, sharedWithMeName, teamFoldersName } from "@holdfast/base";
import { toHoldfastError } from "../call-errors.ts";
import { defineCommand } from "../command.ts";
import { exitCodes, ExitSignal, UsageError } from "../exit-code.ts";
import { entryAt, findEntry, folderAt, isFolder, remoteFolderPath, remotePath, splitPath } from "../remote-path.ts";
import { openSession, type Session } from "../session.ts";
import { askYesOrNo } from "../terminal.ts";
import { sendChange, withRetries } from "../transfer/retry.ts";
import { remoteText, yesOption } from "../values.ts";
import { awaitCopy } from "./copy.ts";
import { placementArguments, placements, type Placement } from "./placements.ts";
import { withOwnCommands } from "../output.ts";

/** Creates a folder and returns its id. With `withParents`, any missing parent folders are created too. */
export async function makeFolder(session: Session, path: string, withParents: boolean): Promise<bigint> {
  if (path === "/") return (await entryAt(session, "/")).entryId;
  const { folder, name } = splitPath(path);
  // Folders cannot be created directly in a virtual folder. Look the path up first, so that `mkdir -p` still succeeds
  // for a shared folder that is already there.
  const isVirtual = [sharedWithMeName, teamFoldersName].some((one) => [path, folder].includes(`/${one}`));
  const received = isVirtual ? await findEntry(session, path) : undefined;
  if (received !== undefined) {
    if (withParents && isFolder(received)) return received.entryId;
    throw new HoldfastError("nameTaken", `${path} already exists.`);
  }
  const parentId = withParents ? await ensureFolder(session, folder) : (await folderAt(session, folder)).entryId;
  const { entry } = await sendChange(session.drive.createFolder, { parentId, name, keepExisting: withParents });
  if (entry === undefined) throw new HoldfastError("internal", `The server did not confirm that ${path} was created.`);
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
  summary: "create folders",
  arguments: { path: { value: remoteFolderPath, isRepeated: true, help: "the folders to create" } },
  options: { parents: { short: "p", help: "create missing parent folders, and ignore folders that already exist" } },
  examples: ["holdfast mkdir -p /Photos/2026/Summer"],
  async run({ path: paths, parents }, { output }) {
    const session = await openSession();
    const made: { path: string; entryId: string }[] = [];
    for (const path of paths) {
      if (path === "/" && !parents) throw new HoldfastError("nameTaken", "/ already exists.");
      made.push({ path, entryId: String(await makeFolder(session, path, parents)) });
    }
    output.document({ folders: made });
  },
});

export const rm = defineCommand({
  name: "rm",
  summary: "move to the trash, or delete permanently",
  details: 'Items directly inside "/Shared with me" or "/Team folders" are hidden instead of deleted.',
  arguments: { path: { value: remoteText, isRepeated: true, help: "files or folders" } },
  options: {
    recursive: { short: "r", help: "delete folders and their contents" },
    forever: { help: "delete permanently; each PATH must begin with /" },
  },
  examples: ["holdfast rm /draft.txt", "holdfast rm -r --forever /Old"],
  async run({ path: typed, recursive, forever }, { output }) {
    const paths = typed.map(remotePath);
    // Permanent deletion requires absolute paths. The shell expands * to local file names, which could otherwise cause
    // remote files with the same names to be deleted permanently.
    const relative = forever ? typed.find((word) => !word.startsWith("/")) : undefined;
    if (relative !== undefined)
      throw new UsageError(`To delete permanently, use an absolute path: /${relative}. Nothing was deleted.`);
    const session = await openSession();
    for (const path of paths) {
      if (path === "/") throw new UsageError("The root folder cannot be deleted.");
      const entry = await entryAt(session, path);
      const isReceived = isVirtualFolder(entry.parentId);
      const onlyIfEmpty = isFolder(entry) && !recursive && !isReceived;
      if (onlyIfEmpty && entry.childCount > 0 && !isVirtualFolder(entry.entryId)) {
        throw new HoldfastError("notEmpty", `The folder ${path} is not empty. Use -r to delete it with its contents.`);
      }
      if (forever) await sendChange(session.drive.purgeEntry, { entryId: entry.entryId });
      else await sendChange(session.drive.trashEntry, { entryId: entry.entryId, onlyIfEmpty });
      output.record({ path, removed: forever ? "forever" : isReceived ? "hidden" : "trash" });
      if (isReceived)
        output.line(withOwnCommands(`${path} was hidden, not deleted. To show it again, use "holdfast share unhide".`));
    }
  },
});

/** Returns whether a move would let anyone download files through S3, or false if the server refuses to say. */
async function makesPublic({ shares }: Session, move: Placement["request"]): Promise<boolean> {
  const { entryId, targetParentId, targetName } = move;
  try {
    const { effect } = await withRetries(() => shares.previewMove({ entryIds: [entryId], targetParentId, targetName }));
    return effect?.isBecomingPublic === true;
  } catch (error) {
    // A restricted app password may not ask. The move itself explains the other refusals.
    if (["denied", "notFound", "invalidArgument", "precondition"].includes(toHoldfastError(error).kind)) return false;
    throw error;
  }
}

export const mv = defineCommand({
  name: "mv",
  summary: "rename or move files and folders",
  details:
    "An existing item is never replaced. When you move your own item into a team folder or a shared folder, that folder's owner becomes its owner, and it keeps its versions, shares and links. If you move someone else's item to another owner, it is copied, and the original is moved to its owner's trash. If a move or a rename makes files public through S3, the command asks for confirmation on a terminal, and otherwise prints a warning.",
  arguments: placementArguments,
  options: { yes: yesOption },
  examples: ["holdfast mv /draft.txt /letter.txt", "holdfast mv /a.jpg /b.jpg /Photos"],
  async run(given, { output, signal, terminal }) {
    const session = await openSession();
    for await (const { source, target, entry, request } of placements(session, given)) {
      if (await makesPublic(session, request)) {
        output.note(`Moving ${source} makes files public. Anyone will be able to download them through S3.`);
        if (terminal.isInteractive && !given.yes && !(await askYesOrNo(terminal, `Move it to ${target}?`)))
          throw new ExitSignal(exitCodes.other, `${source} was not moved.`);
      }
      const moved = await withRetries(() => session.drive.moveEntry(request));
      const { entryId } = must(moved.entry, "the answer names what was moved");
      const isCopy = entryId !== entry.entryId;
      if (isCopy && isFolder(entry)) await awaitCopy(session, { entryId, target, source: entry }, { output, signal });
      output.record({ source, target, ...(isCopy ? { isCopy, entryId: String(entryId) } : {}) });
      if (isCopy)
        output.line(
          `You do not have permission to transfer ${source} to another owner, so it was copied to ${target}. The original is in its owner's trash.`,
        );
    }
  },
});

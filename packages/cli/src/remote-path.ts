import { HoldfastError, ignoringKinds, normaliseName, sharedWithMeId, sharedWithMeName } from "@holdfast/base";
import { EntryKind, type Entry } from "@holdfast/proto/model/v1/model";
import { UsageError } from "./exit-code.ts";
import type { Session } from "./session.ts";
import { withRetries } from "./transfer/retry.ts";
import type { Value } from "./values.ts";

/** Normalises a remote path. It begins at the root, with or without "/", and has no "." or "..". Errors: `UsageError`. */
export function remotePath(text: string): string {
  // An unset variable of a script must not mean all files.
  if (text === "") throw new UsageError('A remote path must not be empty; the top folder is "/".');
  const parts = text.split("/").filter((part) => part !== "");
  if (parts.some((part) => part === "." || part === ".."))
    throw new UsageError(`The remote path "${text}" must not contain "." or "..".`);
  return `/${normaliseName(parts.join("/"))}`;
}

/** A file or folder in the Drive, as a value of a command. */
export const remoteEntry: Value<string> = { name: "PATH", parse: remotePath, source: "remotePath" };

/** A folder in the Drive, as a value of a command. */
export const remoteFolderPath: Value<string> = { ...remoteEntry, source: "remoteFolder" };

/** The folder of what others share with the user. The server does not list it among the children of the root. */
export const sharedWithMePath = `/${sharedWithMeName}`;

/** Whether an id is that of this folder. */
export function isSharedWithMe(entryId: bigint): boolean {
  return entryId === BigInt(sharedWithMeId);
}

/** That folder, if it holds something; it is shown first in the root. */
export async function filledSharedWithMe(session: Session): Promise<readonly Entry[]> {
  const entry = await findEntry(session, sharedWithMePath);
  return entry !== undefined && isSharedWithMe(entry.entryId) && entry.childCount > 0 ? [entry] : [];
}

/** Splits a path into its folder and its last name. Not for the root. */
export function splitPath(path: string): { readonly folder: string; readonly name: string } {
  const slash = path.lastIndexOf("/");
  return { folder: slash === 0 ? "/" : path.slice(0, slash), name: path.slice(slash + 1) };
}

/** Joins a folder's path and a name. */
export function joinPath(folder: string, name: string): string {
  return folder === "/" ? `/${name}` : `${folder}/${name}`;
}

/** Errors: `notFound`. */
export async function entryAt(session: Session, path: string): Promise<Entry> {
  const entry = await findEntry(session, path);
  if (entry === undefined) throw new HoldfastError("notFound", `${path} does not exist.`);
  return entry;
}

/** As `entryAt`, but returns undefined if nothing exists there. */
export async function findEntry(session: Session, path: string): Promise<Entry | undefined> {
  const found = await withRetries(() => session.drive.getEntry({ path })).catch(ignoringKinds("notFound"));
  return found?.entry;
}

/** Errors: `notFound`, `precondition` if it is a file. */
export async function folderAt(session: Session, path: string): Promise<Entry> {
  const entry = await entryAt(session, path);
  if (!isFolder(entry)) throw new HoldfastError("precondition", `${path} is a file, not a folder.`);
  return entry;
}

/** Distinguishes folders from files. */
export function isFolder(entry: Entry): boolean {
  return entry.kind === EntryKind.FOLDER;
}

/** Yields all children of a folder in order. */
export async function* childrenOf(session: Session, folderId: bigint, signal?: AbortSignal): AsyncIterable<Entry> {
  let cursor: Uint8Array = new Uint8Array();
  do {
    const request = { folderId, limit: 1_000, cursor };
    const page = await withRetries(() => session.drive.listFolder(request, signal && { signal }), signal);
    yield* page.entries;
    cursor = page.cursor;
  } while (cursor.length > 0);
}

/** Yields everything below a folder, parents first. `path` is relative to the folder ("a/b.txt"). */
export async function* walk(
  session: Session,
  folderId: bigint,
  prefix = "",
): AsyncIterable<{ readonly path: string; readonly entry: Entry }> {
  const opened = (id: bigint, path: string) => ({ path, children: childrenOf(session, id)[Symbol.asyncIterator]() });
  const open = [opened(folderId, prefix)];
  for (let folder = open.at(-1); folder !== undefined; folder = open.at(-1)) {
    const next = await folder.children.next();
    if (next.done === true) {
      open.pop();
      continue;
    }
    const { value: entry } = next;
    const path = `${folder.path}${entry.name}`;
    yield { path, entry };
    if (isFolder(entry)) open.push(opened(entry.entryId, `${path}/`));
  }
}

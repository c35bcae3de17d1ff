/** Copies a selection into one ordinary folder. Albums and links to several items are both made in this way. */
import {
  extensionOf,
  HoldfastError,
  ignoreHoldfastError,
  ignoringKinds,
  labelledName,
  must,
  phrase,
  shortenedName,
  toHex,
} from "@holdfast/base";
import { translatePhrase, type Language } from "@holdfast/i18n";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import { EntryKind, type Entry } from "@holdfast/proto/model/v1/model";
import type { CopyToFolderRequest } from "@holdfast/proto/sharing/v1/sharing";
import { forEachConcurrently } from "@holdfast/runtime";
import type { FileSystem } from "../fs/file-system.ts";
import type { Call } from "./call.ts";

const entriesMax = 10_000;
/** This stays well below the number of folders that one account may copy at the same time. */
const concurrencyMax = 4;
/** The highest number that is added to the name of a new folder. */
const folderNumberMax = 1000;
/** A file whose SHA-256 takes longer is copied, even if the folder may already contain it. */
const sha256WaitMsMax = 10_000;

/** Implements `ShareService.CopyToFolder`. */
export async function copyToFolder(request: CopyToFolderRequest, call: Call) {
  const { files, language } = call;
  const { signal } = call.scope;
  const { keepExisting, consent } = request;
  const entryIds = [...new Set(request.entryIds)];
  if (entryIds.length === 0 || entryIds.length > entriesMax)
    throw new HoldfastError("invalidArgument", phrase("Choose between 1 and {limit} items.", { limit: entriesMax }));
  const sources: Entry[] = [];
  await forEachConcurrently(entryIds.entries(), { concurrencyMax, signal }, async ([position, id]) => {
    sources[position] = { ...(await files.stat({ id })).entry };
  });
  const parent = { path: request.parentPath || "/" };
  const name = request.name || defaultName(sources, language);
  const existing = keepExisting
    ? await files.stat({ path: `${parent.path}/${name}` }).catch(ignoringKinds("notFound"))
    : undefined;
  const folder = { id: (existing?.entry ?? (await createFolder(files, parent, name))).entryId };
  try {
    const present: Entry[] = [];
    for await (const { entries } of files.list(folder)) present.push(...entries.map((entry) => ({ ...entry })));
    const unhashed = [...unhashedMatches(sources, present), ...unhashedMatches(present, sources)];
    await call.gateway.hasher.fill(call.caller, unhashed, { algorithm: "sha256", waitMsMax: sha256WaitMsMax });
    const copies = planCopies(sources, present);
    await forEachConcurrently(copies, { concurrencyMax, signal }, async ({ entryId: id, name: copyName }) => {
      const rules = { onConflict: ConflictPolicy.KEEP_BOTH, consent };
      await files.untilCopied(await files.next().copy({ id }, { parent: folder, name: copyName }, rules));
    });
    return { folder: (await files.stat(folder)).entry, copiedCount: copies.length };
  } catch (thrown) {
    // The first error is the one that explains the failure.
    if (existing === undefined) await files.next().remove(folder).catch(ignoreHoldfastError);
    throw thrown;
  }
}

function defaultName(sources: readonly Entry[], language: Language): string {
  const values = { names: stemOf(must(sources[0], "there is a source")), count: sources.length - 1 };
  const name =
    values.count === 0 ? values.names : translatePhrase(phrase("{names} and {count} more", values), language);
  return shortenedName(name, { isFolder: true });
}

/** Creates a folder. Its name gets a number if it is in use. */
async function createFolder(files: FileSystem, parent: { readonly path: string }, wanted: string): Promise<Entry> {
  for (let number = 1; ; number++) {
    const name = number === 1 ? wanted : labelledName(wanted, number, { isFolder: true });
    const creating = files.next().mkdir({ parent, name }, { createParents: true });
    const folder = await (number < folderNumberMax ? creating.catch(ignoringKinds("nameTaken")) : creating);
    if (folder !== undefined) return folder;
  }
}

/**
 * Returns the entries to copy, with the names of their copies. Files that the folder already contains are skipped.
 * Files of one folder that differ only in their extension get the same number, so that a pair of photos stays a pair.
 */
function planCopies(sources: readonly Entry[], present: readonly Entry[]): Pick<Entry, "entryId" | "name">[] {
  const presentByContent = new Map(present.map((entry) => [contentKeyOf(entry), entry]));
  const takenStems = new Set(present.map(stemOf));
  const groups = Map.groupBy(sources, (source) => `${source.parentId}/${stemOf(source)}`);
  return [...groups.values()].flatMap((group) => {
    const missing = group.filter((source) => !presentByContent.has(contentKeyOf(source)));
    const [first] = missing;
    if (first === undefined) return [];
    let number = 1;
    // If a part of the group is already in the folder, the rest keeps its name.
    while (missing.length === group.length && takenStems.has(stemOf(numbered(first, number)))) number++;
    takenStems.add(stemOf(numbered(first, number)));
    return missing.map((source) => numbered(source, number));
  });
}

function numbered(entry: Entry, number: number): Entry {
  const isFolder = entry.kind === EntryKind.FOLDER;
  return number === 1 ? entry : { ...entry, name: labelledName(entry.name, number, { isFolder }) };
}

/** Returns the large files that have no SHA-256 yet, and have the same size as one of the others. */
function unhashedMatches(entries: readonly Entry[], others: readonly Entry[]): Entry[] {
  const sizes = new Set(others.map(({ sizeBytes }) => sizeBytes));
  return entries.filter((one) => one.kind === EntryKind.FILE && one.sha256.length === 0 && sizes.has(one.sizeBytes));
}

/** A folder, or a file without a SHA-256, equals only itself. */
function contentKeyOf({ entryId, sha256 }: Entry): string {
  return toHex(sha256) || String(entryId);
}

function stemOf({ kind, name }: Entry): string {
  return kind === EntryKind.FOLDER || extensionOf(name) === "" ? name : name.slice(0, name.lastIndexOf("."));
}

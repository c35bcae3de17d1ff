import { counted, formatBytes, HoldfastError, ignoringKinds, normaliseName } from "@holdfast/base";
import { Role, type Entry, type Profile } from "@holdfast/proto/model/v1/model";
import { defineCommand } from "../command.ts";
import { formatTable, formatTime, isoTime, isoTimeIfSet } from "../output.ts";
import { isFolder, joinPath, markFolder } from "../remote-path.ts";
import { openSession, type Session } from "../session.ts";
import { confirm } from "../terminal.ts";
import { pagesOf, sendChange, withRetries } from "../transfer/retry.ts";
import { unreadableField } from "../transfer/unreadable.ts";
import { anyText, yesOption } from "../values.ts";
import { findNamed, profileDocument, profileLabel } from "./share-words.ts";

interface Trashed {
  readonly entry: Entry;
  /** The entry's path before it was deleted. If its original folder no longer exists, the path has no leading "/". */
  readonly path: string;
  readonly isFolderThere: boolean;
  /** The ids of the trashed folders that contain the entry. */
  readonly folderIds: readonly bigint[];
  /** When the entry will be deleted permanently, or undefined if it stays until the trash is emptied. */
  readonly expiresAtMs: number | undefined;
  /** The user who deleted the entry, or undefined if the owner deleted it. */
  readonly trashedBy: Profile | undefined;
  /** The owner, if the entry is in somebody else's trash. */
  readonly owner: Profile | undefined;
}

/** A session, together with the trash that the command acts on. */
interface TrashSession extends Session {
  /** The request fields that select the trash. The object is empty for the account's own trash. */
  readonly trash: { readonly teamFolderId?: bigint };
}

const teamOption = { value: anyText("TEAM", "team"), help: "use the trash of a team folder that you manage" } as const;

async function openTrash(team: string | undefined): Promise<TrashSession> {
  const session = await openSession();
  if (team === undefined) return { ...session, trash: {} };
  const { teamFolders } = await withRetries(() => session.teams.listTeamFolders({}));
  const { entryId, name, role } = findNamed(teamFolders, team, "You have no team folder");
  if (role !== Role.OWNER) throw new HoldfastError("denied", `Only the managers of ${name} can open its trash.`);
  return { ...session, trash: { teamFolderId: entryId } };
}

/** Lists all entries in the trash, or in a trashed folder. */
async function listTrashed(session: TrashSession, folder?: Trashed): Promise<readonly Trashed[]> {
  const all: Trashed[] = [];
  const request = { ...session.trash, ...(folder && { folderId: folder.entry.entryId }) };
  for await (const page of pagesOf((paging) => session.drive.listTrash({ ...request, ...paging }))) {
    for (const [position, entry] of page.entries.entries()) {
      const origin = page.origins[position];
      const folderPath = origin?.path || folder?.path;
      all.push({
        entry,
        path: folderPath === undefined ? entry.name : joinPath(folderPath, entry.name),
        isFolderThere: origin?.isThere === true,
        folderIds: folder === undefined ? [] : [...folder.folderIds, folder.entry.entryId],
        expiresAtMs: Number(page.expiresAtMs[position] ?? 0n) || undefined,
        trashedBy: origin?.trashedBy,
        owner: session.trash.teamFolderId === undefined ? origin?.owner : undefined,
      });
    }
  }
  return all;
}

/** Finds the entry at a relative path, given as its names, below a trashed folder. */
async function findBelow(session: TrashSession, top: Trashed, names: readonly string[]): Promise<Trashed | undefined> {
  let found: Trashed | undefined = top;
  for (const name of names) {
    if (found === undefined || !isFolder(found.entry)) return undefined;
    found = (await listTrashed(session, found)).find(({ entry }) => entry.name === name);
  }
  return found;
}

/** Finds an entry inside a trashed folder by its id. */
async function findById(session: TrashSession, all: readonly Trashed[], word: string): Promise<Trashed | undefined> {
  if (!/^[1-9]\d{0,14}$/.test(word)) return undefined;
  const getEntry = () => session.drive.getEntry({ entryId: BigInt(word) });
  const found = await withRetries(getEntry).catch(ignoringKinds("notFound"));
  if (found?.entry === undefined) return undefined;
  const [outermost, ...inner] = found.ancestors;
  const top = all.find(({ entry }) => entry.entryId === outermost?.entryId);
  const names = [...inner, found.entry].map(({ name }) => name);
  return top && findBelow(session, top, names);
}

/**
 * Finds an entry in the trash, or inside a trashed folder, by id, name or former path. Throws `notFound` if no entry
 * matches, or `precondition` if several entries match.
 */
async function chooseTrashed(session: TrashSession, all: readonly Trashed[], word: string): Promise<Trashed> {
  const byId = all.find(({ entry }) => String(entry.entryId) === word);
  if (byId !== undefined) return byId;
  const wanted = normaliseName(word);
  const matches: Trashed[] = [];
  for (const top of all) {
    const start = [top.entry.name, top.path].find((one) => `${wanted}/`.startsWith(`${one}/`));
    if (start === undefined) continue;
    const names = wanted.slice(start.length).match(/[^/]+/g) ?? [];
    const found = await findBelow(session, top, names);
    if (found !== undefined) matches.push(found);
  }
  if (matches.length > 1)
    throw new HoldfastError(
      "precondition",
      `The trash has ${matches.length} items named "${word}". Specify the id from "holdfast trash ls" instead.`,
    );
  const only = matches[0] ?? (await findById(session, all, word));
  if (only === undefined)
    throw new HoldfastError("notFound", `The trash has no item with the id, name or path "${word}".`);
  return only;
}

/**
 * Finds all named entries before any of them is changed. An entry is omitted if one of its parent folders is also
 * named.
 */
async function chosen(session: TrashSession, words: readonly string[]): Promise<readonly Trashed[]> {
  const all = await listTrashed(session);
  const named = new Map<bigint, Trashed>();
  for (const word of words) {
    const one = await chooseTrashed(session, all, word);
    named.set(one.entry.entryId, one);
  }
  return [...named.values()].filter(({ folderIds }) => !folderIds.some((folderId) => named.has(folderId)));
}

const entryHelp =
  'an id from "holdfast trash ls", a name or an original path; the item can also be inside a trashed folder';

export const trashLs = defineCommand({
  name: "trash ls",
  summary: "list the items in the trash",
  arguments: {
    folder: {
      value: anyText("FOLDER", "trashed"),
      isOptional: true,
      help: "the id, name or original path of a trashed folder to list",
    },
  },
  options: { team: teamOption },
  examples: ["holdfast trash ls", "holdfast trash ls Trips/2026", "holdfast trash ls --team Design"],
  async run({ folder: word, team }, { output }) {
    const session = await openTrash(team);
    const [folder] = word === undefined ? [] : await chosen(session, [word]);
    const all = folder === undefined || isFolder(folder.entry) ? await listTrashed(session, folder) : [folder];
    output.document({
      entries: all.map(({ entry, path, isFolderThere, expiresAtMs, trashedBy, owner }) => ({
        entryId: String(entry.entryId),
        name: entry.name,
        ...unreadableField(entry),
        path,
        isFolderThere,
        type: isFolder(entry) ? "folder" : "file",
        sizeBytes: Number(entry.sizeBytes),
        trashedAt: isoTime(entry.trashedAtMs),
        expiresAt: isoTimeIfSet(expiresAtMs) ?? null,
        ...(trashedBy && { trashedBy: profileDocument(trashedBy) }),
        ...(owner && { owner: profileDocument(owner) }),
      })),
    });
    if (all.length === 0) output.line(folder === undefined ? "The trash is empty." : "The folder is empty.");
    else output.line(formatTable(["ID", "SIZE", "TRASHED", "EXPIRES", "ORIGINAL PATH"], all.map(rowOf)));
  },
});

function rowOf({ entry, path, expiresAtMs, trashedBy, owner }: Trashed): readonly (string | number)[] {
  const origin = [
    markFolder(entry, path),
    !path.startsWith("/") && "(original folder deleted)",
    owner && `(belongs to ${profileLabel(owner)})`,
    trashedBy && `(deleted by ${profileLabel(trashedBy)})`,
  ];
  return [
    Number(entry.entryId),
    formatBytes(Number(entry.sizeBytes + entry.treeBytes)),
    formatTime(entry.trashedAtMs),
    expiresAtMs === undefined ? "never" : formatTime(expiresAtMs),
    origin.filter(Boolean).join("  "),
  ];
}

export const trashRestore = defineCommand({
  name: "trash restore",
  summary: "restore items from the trash to their original location",
  details:
    "If a parent folder is also in the trash, it is recreated. If it was deleted permanently, the item is restored to /. If the name is already in use, a number is added. A restored folder is merged with a folder that was recreated in its place.",
  arguments: { item: { value: anyText("ITEM", "trashed"), isRepeated: true, help: entryHelp } },
  examples: ["holdfast trash restore draft.txt", "holdfast trash restore Trips/2026/ferry.jpg"],
  options: { team: teamOption },
  async run({ item: named, team }, { output }) {
    const session = await openTrash(team);
    // Restore the latest deletion first. Restoring an entry before its folder would create that folder a second time.
    const ordered = (await chosen(session, named)).toSorted((one, other) =>
      Number(other.entry.trashedAtMs - one.entry.trashedAtMs),
    );
    for (const { entry, path } of ordered) {
      const name = (await sendChange(session.drive.restoreEntry, { entryId: entry.entryId })).entry?.name ?? entry.name;
      const { ancestors } = await withRetries(() => session.drive.getEntry({ entryId: entry.entryId }));
      const target = [...ancestors.map((folder) => folder.name), name].join("/");
      output.record({ entryId: String(entry.entryId), name, path: target });
      output.line(
        path.startsWith("/")
          ? target
          : `${target}  (restored to the root folder, because its original folder was deleted)`,
      );
    }
  },
});

export const trashPurge = defineCommand({
  name: "trash purge",
  summary: "permanently delete items from the trash, or empty it",
  arguments: {
    item: {
      value: anyText("ITEM", "trashed"),
      isRepeated: true,
      isOptional: true,
      help: `${entryHelp}. Omit it to empty the trash`,
    },
  },
  options: { team: teamOption, yes: yesOption },
  examples: ["holdfast trash purge draft.txt", "holdfast trash purge  # empties the trash; asks first on a terminal"],
  async run({ item: named, team, yes }, { output, terminal }) {
    const session = await openTrash(team);
    if (named.length === 0) {
      if (terminal.isInteractive && !yes) await confirm(terminal, "Permanently delete everything in the trash?");
      await sendChange(session.drive.emptyTrash, session.trash);
      output.record({ emptied: true });
      const { origins } = await withRetries(() => session.drive.listTrash({ ...session.trash, limit: 1 }));
      output.line(
        origins[0]?.owner === undefined
          ? "The trash is empty."
          : "Your trash is empty. Items that you deleted from other people's folders remain in their trash.",
      );
      return;
    }
    const doomed = await chosen(session, named);
    for (const { entry } of doomed) {
      await sendChange(session.drive.purgeEntry, { entryId: entry.entryId, onlyIfTrashed: true });
      output.record({ entryId: String(entry.entryId), name: entry.name });
    }
    output.line(`Permanently deleted ${counted(doomed.length, "item")}.`);
  },
});

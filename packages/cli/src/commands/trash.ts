import { counted, formatBytes } from "@holdfast/base";
import { defineCommand } from "../command.ts";
import { formatTable, formatTime, isoTime, isoTimeIfSet } from "../output.ts";
import { isFolder, markFolder } from "../remote-path.ts";
import { confirm } from "../terminal.ts";
import { sendChange, withRetries } from "../transfer/retry.ts";
import { unreadableField } from "../transfer/unreadable.ts";
import { anyText, yesOption } from "../values.ts";
import { consentOption, sendConfirmed } from "./consent.ts";
import { profileDocument, profileLabel } from "./sharing/share-words.ts";
import { findTrashed, listTrashed, openTrash, type Trashed } from "./trash-lookup.ts";

const teamOption = {
  value: anyText("TEAM", "team"),
  help: "use only the trash of a team folder that you manage",
} as const;

const entryHelp =
  'an id from "holdfast trash ls", a name or an original path; the item can also be inside a trashed folder';

export const trashLs = defineCommand({
  name: "trash ls",
  summary: "list the items in the trash",
  details: "The list has everything that you can restore, including items from the team folders that you manage.",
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
    const [folder] = word === undefined ? [] : await findTrashed(session, [word]);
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
  options: { team: teamOption, yes: consentOption },
  async run({ item: named, team, yes }, context) {
    const { output } = context;
    const session = await openTrash(team);
    // Restore the latest deletion first. Restoring an entry before its folder would create that folder a second time.
    const ordered = (await findTrashed(session, named)).toSorted((one, other) =>
      Number(other.entry.trashedAtMs - one.entry.trashedAtMs),
    );
    for (const { entry, path } of ordered) {
      const restored = await sendConfirmed(session.drive.restoreEntry, { entryId: entry.entryId }, { ...context, yes });
      const name = restored.entry?.name ?? entry.name;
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
      help: `${entryHelp}. Omit it to empty your own trash`,
    },
  },
  options: { team: teamOption, yes: yesOption },
  examples: ["holdfast trash purge draft.txt", "holdfast trash purge  # empties the trash; asks first on a terminal"],
  async run({ item: named, team, yes }, { output, terminal }) {
    const session = await openTrash(team);
    if (named.length === 0) {
      if (terminal.isInteractive && !yes)
        await confirm(
          terminal,
          `Permanently delete everything in ${team === undefined ? "your own trash" : `the trash of ${team}`}?`,
        );
      await sendChange(session.drive.emptyTrash, session.trash);
      output.record({ emptied: true });
      const { origins } = await withRetries(() =>
        session.drive.listTrash({ ...session.trash, includesTeamFolders: true, limit: 1 }),
      );
      output.line(
        origins[0]?.owner === undefined
          ? "The trash is empty."
          : "Your trash is empty. Items that belong to other people or to team folders remain. To empty a team folder's trash, add --team.",
      );
      return;
    }
    const chosen = await findTrashed(session, named);
    for (const { entry } of chosen) {
      await sendChange(session.drive.purgeEntry, { entryId: entry.entryId, onlyIfTrashed: true });
      output.record({ entryId: String(entry.entryId), name: entry.name });
    }
    output.line(`Permanently deleted ${counted(chosen.length, "item")}.`);
  },
});

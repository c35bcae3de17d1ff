import { sharedWithMeId } from "@holdfast/base";
import {
  ClipboardPaste,
  Copy,
  CopyPlus,
  Download,
  ExternalLink,
  Eye,
  EyeOff,
  FileUp,
  FolderInput,
  FolderOpen,
  FolderOutput,
  FolderSearch,
  History,
  Info,
  Lock,
  PencilLine,
  Scissors,
  Star,
  StarOff,
  Trash2,
  UserPlus,
  Users,
} from "lucide-react";
import { chooseVersion } from "../../lib/upload-port.ts";
import { openDialog } from "../../ui/overlay-store.ts";
import { paste, putOnClipboard, useClipboard } from "./clipboard.ts";
import { downloadEntries } from "./download.ts";
import { folderName } from "./drag.ts";
import { areStarred, entriesOf, useDrive } from "./drive-store.ts";
import { entryAddress } from "./entry-link.tsx";
import { type DriveEntry } from "./model/entry.ts";
import { clear } from "./model/selection.ts";
import { may } from "./permissions.ts";
import type { EntryAction } from "./row-source.ts";
import { changeSelection, showVersions, toggleDetails, useSelection } from "./selection-store.ts";
import { comeFrom } from "./grid/use-list-place.ts";

const parentOf = (id: number): number => useDrive.getState().entries.get(id)?.parentId ?? 0;

const isOneEntry = (single: DriveEntry | undefined): boolean => single !== undefined;
const isOneFile = (single: DriveEntry | undefined): boolean => single?.kind === "file";

const open = {
  label: "Open",
  shortcut: "Enter",
  isForVisitors: true,
  isListOnly: true,
  run: ([id], list) => list.open(id),
} satisfies Partial<EntryAction>;

const share = {
  shortcut: "Ctrl+S",
  run: ([entryId]) => openDialog({ kind: "share", entryId }),
} satisfies Partial<EntryAction>;

function clip(mode: "copy" | "cut"): EntryAction["run"] {
  return (ids, _list, by) => {
    putOnClipboard(ids, mode);
    // A selection would hide the button that pastes, and make the next tap select a folder instead of opening it.
    if (by === "pointer") changeSelection(clear);
  };
}

function details(label: string, isOpen: boolean): EntryAction {
  return {
    label,
    icon: Info,
    shortcut: "Alt+Enter",
    isForVisitors: true,
    isListOnly: true,
    startsGroup: true,
    appliesTo: () => useSelection.getState().isDetailsOpen === isOpen,
    run: toggleDetails,
  };
}

/** The "Open" actions for a file and for a folder. */
export const openActions: readonly EntryAction[] = [
  { ...open, icon: Eye, appliesTo: isOneFile },
  { ...open, icon: FolderOpen, appliesTo: (single) => single?.kind === "folder" },
];

/** The actions for entries outside the trash, in the order of the menu. */
export const entryActions: readonly EntryAction[] = [
  ...openActions,
  {
    label: "Open in a new tab",
    icon: ExternalLink,
    isForVisitors: true,
    isListOnly: true,
    appliesTo: isOneEntry,
    run: (ids) => entriesOf(ids).map((entry) => window.open(entryAddress(entry))),
  },
  {
    label: "Go to its folder",
    icon: FolderSearch,
    appliesTo: (single, source) =>
      single !== undefined && source.folderId === undefined && single.parentId !== sharedWithMeId,
    run: ([id], list) => {
      comeFrom(id);
      list.openFolder(parentOf(id));
    },
  },
  { label: "Download", icon: Download, barWord: "Download", isForVisitors: true, run: downloadEntries },
  { ...share, label: "Share…", icon: UserPlus, barWord: "Share", needs: "share", appliesTo: isOneEntry },
  {
    ...share,
    label: "Who has access",
    icon: Users,
    appliesTo: (single) => single !== undefined && !may("share", single.id),
  },
  {
    label: "Rename",
    needs: "change",
    icon: PencilLine,
    shortcut: "F2",
    barWord: "Rename",
    appliesTo: isOneEntry,
    run: ([id], list) => list.rename(id),
  },
  {
    label: "Move to…",
    icon: FolderInput,
    barWord: "Move to…",
    needs: "change",
    run: (ids) => {
      const fromId = parentOf(ids[0]);
      openDialog({ kind: "move", ids, fromId: ids.every((id) => parentOf(id) === fromId) ? fromId : 0 });
    },
  },
  { label: "Copy to…", icon: FolderOutput, run: (ids) => openDialog({ kind: "copy", ids }) },
  {
    label: "Star",
    icon: Star,
    barWord: "Star",
    toggle: "star",
    appliesTo: (_single, _source, ids) => !areStarred(ids),
    run: async (ids) => (await import("./stars.ts")).setStars(ids, true),
  },
  {
    label: "Remove star",
    icon: StarOff,
    barWord: "Remove star",
    toggle: "star",
    appliesTo: (_single, _source, ids) => areStarred(ids),
    run: async (ids) => (await import("./stars.ts")).setStars(ids, false),
  },
  {
    label: "Cut",
    icon: Scissors,
    shortcut: "Ctrl+X",
    startsGroup: true,
    isListOnly: true,
    needs: "change",
    run: clip("cut"),
  },
  { label: "Copy", icon: Copy, shortcut: "Ctrl+C", isListOnly: true, run: clip("copy") },
  {
    label: "Duplicate",
    icon: CopyPlus,
    shortcut: "Ctrl+D",
    needs: "change",
    appliesTo: (single, source) => single !== undefined || source.folderId !== undefined,
    run: async (ids) => (await import("./copy-entries.ts")).copyEntries(ids, parentOf(ids[0])),
  },
  {
    label: "Paste into this folder",
    icon: ClipboardPaste,
    needs: "add",
    appliesTo: (single) => single?.kind === "folder" && useClipboard.getState().ids.size > 0,
    run: ([id]) => paste(id),
  },
  details("Show details", false),
  details("Hide details", true),
  { label: "Versions", icon: History, appliesTo: isOneFile, run: showVersions },
  {
    label: "Upload a new version…",
    icon: FileUp,
    needs: "edit",
    appliesTo: isOneFile,
    run: (ids) => entriesOf(ids).map((file) => chooseVersion(file, folderName(file.parentId))),
  },
  {
    label: "Break the lock…",
    icon: Lock,
    needs: "share",
    appliesTo: (single) => single?.locks?.[0] !== undefined,
    run: async ([id]) => (await import("./locks/break-locks.ts")).askToBreakLocks(id),
  },
  {
    label: "Hide for me",
    icon: EyeOff,
    shortcut: "Del",
    barWord: "Hide",
    startsGroup: true,
    appliesTo: (_single, _source, ids) => ids.length > 0 && ids.every((id) => parentOf(id) === sharedWithMeId),
    run: async (ids) => (await import("./received-shares.ts")).setHidden(ids, true),
  },
  {
    label: "Move to the trash",
    needs: "change",
    icon: Trash2,
    shortcut: "Del",
    barWord: "Trash",
    startsGroup: true,
    isDangerous: true,
    run: async (ids) => (await import("./operations.ts")).trashEntries(ids),
  },
];

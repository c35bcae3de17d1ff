import {
  ClipboardPaste,
  Copy,
  CopyPlus,
  History,
  Scissors,
  Download,
  Eye,
  FolderInput,
  Info,
  PencilLine,
  Trash2,
  FolderOpen,
} from "lucide-react";
import type { MenuItem } from "../../ui/overlay-store.ts";
import { openDialog } from "../../ui/overlay-store.ts";
import { paste, putOnClipboard, useClipboard } from "./clipboard.ts";
import { copyEntries } from "./copy-entries.ts";
import { useDrive } from "./drive-store.ts";
import { downloadEntries } from "./download.ts";
import { clear } from "./model/selection.ts";
import { trashEntries } from "./operations.ts";
import { changeSelection, startRename, toggleDetails, useSelection } from "./selection-store.ts";

/** A selection would hide the button that pastes, and make the next tap select a folder instead of opening it. */
function clipAndDeselect(ids: readonly number[], mode: "copy" | "cut"): void {
  putOnClipboard(ids, mode);
  changeSelection(clear);
}

/** The context menu of the selected entries. */
export function menuForSelection(
  ids: readonly number[],
  context: { readonly folderId: number; readonly open: (id: number) => void },
): MenuItem[] {
  const { entries } = useDrive.getState();
  const single = ids.length === 1 ? entries.get(ids[0] ?? 0) : undefined;
  const items: MenuItem[] = [];
  if (single !== undefined)
    items.push({
      label: "Open",
      icon: single.kind === "folder" ? FolderOpen : Eye,
      shortcut: "Enter",
      onSelect: () => context.open(single.id),
    });
  items.push({ label: "Download", icon: Download, onSelect: () => void downloadEntries(ids) });
  if (single !== undefined)
    items.push({ label: "Rename", icon: PencilLine, shortcut: "F2", onSelect: () => startRename(single.id) });
  items.push({
    label: "Move to…",
    icon: FolderInput,
    onSelect: () => openDialog({ kind: "move", ids, fromId: context.folderId }),
  });
  items.push(
    {
      label: "Cut",
      icon: Scissors,
      shortcut: "Ctrl+X",
      startsGroup: true,
      onSelect: () => clipAndDeselect(ids, "cut"),
    },
    { label: "Copy", icon: Copy, shortcut: "Ctrl+C", onSelect: () => clipAndDeselect(ids, "copy") },
    { label: "Duplicate", icon: CopyPlus, shortcut: "Ctrl+D", onSelect: () => void copyEntries(ids, context.folderId) },
  );
  if (single?.kind === "folder" && useClipboard.getState().ids.size > 0)
    items.push({ label: "Paste into this folder", icon: ClipboardPaste, onSelect: () => void paste(single.id) });
  items.push({
    label: useSelection.getState().isDetailsOpen ? "Hide details" : "Show details",
    icon: Info,
    shortcut: "Alt+Enter",
    startsGroup: true,
    onSelect: toggleDetails,
  });
  if (single?.kind === "file")
    items.push({
      label: "Versions…",
      icon: History,
      onSelect: () => openDialog({ kind: "versions", entryId: single.id }),
    });
  items.push({
    label: "Move to the trash",
    icon: Trash2,
    shortcut: "Del",
    startsGroup: true,
    isDangerous: true,
    onSelect: () => void trashEntries(ids),
  });
  return items;
}

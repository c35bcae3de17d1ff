import {
  ClipboardPaste,
  Download,
  EyeOff,
  FilePlus2,
  FileText,
  FolderInput,
  FolderLock,
  FolderPlus,
  FolderUp,
  History,
  Info,
  Link2,
  ListChecks,
  PencilLine,
  Presentation,
  Sheet,
  Star,
  StarOff,
  TextAlignStart,
  UserPlus,
} from "lucide-react";
import { isLinkPage } from "../../lib/base-path.ts";
import { t } from "../../lib/i18n.ts";
import { chooseFiles } from "../../lib/upload-port.ts";
import { openDialog, openMenu, type MenuItem, type OpenMenu } from "../../ui/overlay-store.ts";
import { hideFromPhotos } from "../photos/hidden-folders.ts";
import { copyItemLink } from "../sharing/copy-link.tsx";
import { paste, useClipboard } from "./clipboard.ts";
import { downloadEntries } from "./download.ts";
import { areStarred, entriesOf, folderName, isEncrypted } from "./drive-store.ts";
import { noParentId } from "./model/entry.ts";
import { clear, selectAll } from "./model/selection.ts";
import { hasOfficeServer } from "./office/office-types.ts";
import { may } from "./permissions.ts";
import { changeSelection, toggleDetails, useSelection } from "./selection-store.ts";
import { needsServer } from "./vault/unlocked-vaults.ts";

/** Returns the items of the New menu, which shows all of them without a submenu. */
export function newItems(parentId: number): readonly MenuItem[] {
  return addingItems(parentId).map((item) => ({ ...item, isRare: false }));
}

/** Returns the menu items that add something to a folder. */
function addingItems(parentId: number): readonly MenuItem[] {
  const target = { parentId, folderName: folderName(parentId) };
  const newFile = (extension: "txt" | "md" | "docx" | "xlsx" | "pptx") => () =>
    openDialog({ kind: "newFile", parentId, extension });
  const officeItems = [
    { label: t("New spreadsheet"), icon: Sheet, isRare: true, onSelect: newFile("xlsx") },
    { label: t("New presentation"), icon: Presentation, isRare: true, onSelect: newFile("pptx") },
  ];
  const newVault = () => openDialog({ kind: "newVault", parentId });
  const otherItems = [
    { label: t("New Word document"), icon: FileText, startsGroup: true, isRare: true, onSelect: newFile("docx") },
    ...(hasOfficeServer() ? officeItems : []),
    { label: t("New text file"), icon: TextAlignStart, isRare: true, onSelect: newFile("txt") },
    { label: t("New Markdown file"), icon: TextAlignStart, isRare: true, onSelect: newFile("md") },
  ];
  const vaultItem = {
    label: t("New encrypted folder"),
    icon: FolderLock,
    startsGroup: true,
    isRare: true,
    onSelect: newVault,
  };
  return [
    { label: t("New folder"), icon: FolderPlus, onSelect: () => openDialog({ kind: "newFolder", parentId }) },
    { label: t("Upload files"), icon: FilePlus2, startsGroup: true, onSelect: () => chooseFiles(target, "files") },
    { label: t("Upload folder"), icon: FolderUp, onSelect: () => chooseFiles(target, "folder") },
    ...(isEncrypted(parentId) ? otherItems.map(needsServer) : [...otherItems, vaultItem]),
  ];
}

/** Builds and opens the menu that `openFolderMenu` describes. */
export function showFolderMenu(
  folderId: number | undefined,
  place: Omit<OpenMenu, "label" | "items">,
  openHistory: (folderId: number) => void,
): void {
  const all = {
    label: t("Select all"),
    icon: ListChecks,
    shortcut: "Ctrl+A",
    onSelect: () => changeSelection(selectAll),
  };
  if (folderId === undefined || isLinkPage) return openMenu({ label: t("This list"), items: [all], ...place });
  const pasting = { label: t("Paste"), icon: ClipboardPaste, shortcut: "Ctrl+V", onSelect: () => void paste(folderId) };
  const mayAdd = may("add", folderId);
  const items = [
    ...(mayAdd ? addingItems(folderId) : []),
    ...(useClipboard.getState().ids.size > 0 && mayAdd ? [pasting] : []),
    onServer(folderId, {
      label: t("Download"),
      icon: Download,
      startsGroup: true,
      onSelect: () => void downloadEntries([folderId]),
    }),
    ...changeItems(folderId),
    onServer(folderId, { label: t("History"), icon: History, onSelect: () => openHistory(folderId) }),
    { label: t("Details"), icon: Info, onSelect: showFolderDetails },
    { ...all, isRare: true },
  ];
  openMenu({ label: t("This folder"), items, ...place });
}

/** Disables a menu item for a folder in a vault, which the server does not know. */
function onServer(folderId: number, item: MenuItem): MenuItem {
  return folderId < 0 ? needsServer(item) : item;
}

/** Clears the selection and opens the details panel, which then shows the open folder. */
function showFolderDetails(): void {
  changeSelection(clear);
  if (!useSelection.getState().isDetailsOpen) toggleDetails();
}

/** Returns the menu items that share, rename, move, star or hide a folder. The root folder has none of them. */
function changeItems(entryId: number): readonly MenuItem[] {
  const ids = [entryId];
  const fromId = entriesOf(ids)[0]?.parentId ?? noParentId;
  const isStarred = areStarred(ids);
  if (fromId === noParentId) return [];
  const changes = [
    { label: t("Rename"), icon: PencilLine, onSelect: () => openDialog({ kind: "rename", entryId }) },
    {
      label: t("Move to…"),
      icon: FolderInput,
      isRare: true,
      onSelect: () => openDialog({ kind: "move", ids, fromId }),
    },
  ];
  const hide = {
    label: t("Hide from Photos"),
    icon: EyeOff,
    isRare: true,
    onSelect: () => void hideFromPhotos(entryId),
  };
  return [
    {
      label: may("link", entryId) ? t("Share…") : t("Who has access"),
      icon: UserPlus,
      onSelect: () => openDialog({ kind: "share", entryId }),
    },
    { label: t("Copy link"), icon: Link2, isRare: true, onSelect: () => void copyItemLink(entryId) },
    ...(may("change", entryId) ? changes : []),
    {
      label: isStarred ? t("Remove star") : t("Star"),
      icon: isStarred ? StarOff : Star,
      isRare: true,
      onSelect: () => void import("./stars.ts").then(({ setStars }) => setStars(ids, !isStarred)),
    },
    ...(may("add", entryId) ? [hide] : []),
  ].map((item) => (changes.some((change) => change === item) ? item : onServer(entryId, item)));
}

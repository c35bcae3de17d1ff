import { FilePlus2, FolderPlus, FolderUp, TextAlignStart } from "lucide-react";
import { t } from "../../lib/i18n.ts";
import { chooseFiles } from "../../lib/upload-port.ts";
import { openDialog, type MenuItem } from "../../ui/overlay-store.ts";
import { folderName } from "./drive-store.ts";

/** Returns the menu items that add something to a folder. */
export function newItems(parentId: number): readonly MenuItem[] {
  const target = { parentId, folderName: folderName(parentId) };
  const newFile = (extension: "txt" | "md") => () => openDialog({ kind: "newFile", parentId, extension });
  return [
    { label: t("New folder"), icon: FolderPlus, onSelect: () => openDialog({ kind: "newFolder", parentId }) },
    { label: t("Upload files"), icon: FilePlus2, startsGroup: true, onSelect: () => chooseFiles(target, "files") },
    { label: t("Upload folder"), icon: FolderUp, onSelect: () => chooseFiles(target, "folder") },
    { label: t("New text file"), icon: TextAlignStart, startsGroup: true, onSelect: newFile("txt") },
    { label: t("New Markdown file"), icon: TextAlignStart, onSelect: newFile("md") },
  ];
}

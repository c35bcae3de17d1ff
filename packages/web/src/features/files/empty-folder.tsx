import { FilePlus2, FolderPlus, FolderUp } from "lucide-react";
import type { ReactNode } from "react";
import { isLinkPage } from "../../lib/base-path.ts";
import { chooseFiles } from "../../lib/upload-port.ts";
import { Button } from "../../ui/button.tsx";
import { EmptyNote } from "../../ui/empty-note.tsx";
import { openDialog } from "../../ui/overlay-store.ts";
import { useMedia } from "../../ui/use-media.ts";
import { useMay } from "./permissions.ts";

/** Shown for a folder that has entries, none of which match the filters. */
export function NothingMatches({ onClear }: { readonly onClear: () => void }): ReactNode {
  const hint = isLinkPage ? "" : " Search also looks into subfolders.";
  return (
    <EmptyNote title="Nothing matches" text={`The filters look only at this folder.${hint}`}>
      <Button onClick={onClear}>Show everything</Button>
    </EmptyNote>
  );
}

interface EmptyFolderProps {
  readonly folderId: number;
  readonly folderName: string;
}

/** Shown for a folder without entries, with buttons that add some if the user may do so. */
export function EmptyFolder({ folderId, folderName }: EmptyFolderProps): ReactNode {
  const isTouch = useMedia("(pointer: coarse)");
  const mayAdd = useMay("add", folderId);
  const target = { parentId: folderId, folderName };
  if (isLinkPage) return <EmptyNote title="This folder is empty" text="What its owner adds later will be here too." />;
  if (!mayAdd)
    return <EmptyNote title="Nothing here yet" text="You can view this folder. Its editors can add to it." />;
  return (
    <EmptyNote
      isDropPlace
      title="Nothing here yet"
      text={
        isTouch
          ? "Upload photos and files from this device."
          : "Drop files or folders anywhere in this window, or choose them."
      }
    >
      <Button look="primary" size="large" onClick={() => chooseFiles(target, "files")}>
        <FilePlus2 size={18} strokeWidth={1.75} aria-hidden />
        Upload files
      </Button>
      <Button size="large" onClick={() => chooseFiles(target, "folder")}>
        <FolderUp size={18} strokeWidth={1.75} aria-hidden />
        Upload a folder
      </Button>
      <Button size="large" onClick={() => openDialog({ kind: "newFolder", parentId: folderId })}>
        <FolderPlus size={18} strokeWidth={1.75} aria-hidden />
        New folder
      </Button>
    </EmptyNote>
  );
}

import { FilePlus2, FolderPlus, FolderUp } from "lucide-react";
import type { ReactNode } from "react";
import { isLinkPage } from "../../lib/base-path.ts";
import { chooseFiles } from "../../lib/upload-port.ts";
import { Button } from "../../ui/button.tsx";
import { EmptyNote } from "../../ui/empty-note.tsx";
import { openDialog } from "../../ui/overlay-store.ts";
import { useMedia } from "../../ui/use-media.ts";
import { useMay } from "./permissions.ts";

/** For a folder that has entries, but none that pass its filters. */
export function NothingMatches({ onClear }: { readonly onClear: () => void }): ReactNode {
  const hint = isLinkPage ? "" : " Search also looks into subfolders.";
  return (
    <EmptyNote title="Nothing matches" text={`The filters look only at this folder.${hint}`}>
      <Button onClick={onClear}>Show everything</Button>
    </EmptyNote>
  );
}

export function EmptyFolder({
  folderId,
  folderName,
}: {
  readonly folderId: number;
  readonly folderName: string;
}): ReactNode {
  if (isLinkPage) return <EmptyNote title="This folder is empty" text="What its owner adds later will be here too." />;
  const target = { parentId: folderId, folderName };
  const isTouch = useMedia("(pointer: coarse)");
  const mayAdd = useMay("add", folderId);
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

import { extensionOf } from "@holdfast/base";
import type { ReactNode } from "react";
import { t } from "../../../lib/i18n.ts";
import { openDialog, type OpenDialog } from "../../../ui/overlay-store.ts";
import { folderName } from "../drive-store.ts";
import { NameDialog } from "../dialogs/drive-overlays.tsx";
import { revealEntry } from "../selection-store.ts";
import { putFile } from "./put-file.ts";

/** Asks for a name, creates an empty file and opens it in the editor. */
export function NewFileDialog({ dialog }: { readonly dialog: Extract<OpenDialog, { kind: "newFile" }> }): ReactNode {
  const { parentId, extension } = dialog;
  return (
    <NameDialog
      title={extension === "md" ? t("New Markdown file") : t("New text file")}
      text={t("In {folder}", { folder: folderName(parentId) })}
      verb={t("Create file")}
      entry={{ name: `${t("Untitled")}.${extension}`, kind: "file" }}
      save={async (typed) => {
        const name = extensionOf(typed) === "" && !typed.startsWith(".") ? `${typed}.${extension}` : typed;
        const { entryId } = await putFile({ parentId, name, ifTaken: "fail" }, new Blob());
        revealEntry(entryId, true);
        openDialog({ kind: "editor", entryId, encoding: "utf-8" });
      }}
    />
  );
}

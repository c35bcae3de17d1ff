/** "Share to Holdfast": offers the files that the service worker has received from another app for upload. */
import { ignoringInstancesOf, sumOf } from "@holdfast/base";
import type { ReactNode } from "react";
import { formatSize } from "../../lib/format.ts";
import { t } from "../../lib/i18n.ts";
import { offerUpload } from "../../lib/upload-port.ts";
import { closeDialog, openDialog, useOverlays } from "../../ui/overlay-store.ts";
import { showToast } from "../../ui/toast-store.ts";
import { FolderDialog } from "../files/dialogs/folder-dialog.tsx";
import { folderName } from "../files/drive-store.ts";
import { formatNames } from "../sharing/model/names.ts";
import { eraseCache } from "./erase-files.ts";
import { findShare } from "./kept-files.ts";
import styles from "./offline.module.css";

/** Opens the dialog if a share is waiting. The share stays stored until the user has answered. */
export async function offerReceivedFiles(): Promise<void> {
  const share = await findShare();
  if (share === undefined) return;
  const form = await share.formData().catch(ignoringInstancesOf(TypeError, DOMException));
  const files = (form?.getAll("files") ?? [])
    .filter((file) => file instanceof File)
    .filter(({ name }) => name !== "")
    .map(withOriginalName);
  if (files.length === 0) {
    const detail = share.ok
      ? t("The other app sent no files. Open a folder here, and upload them with New instead.")
      : t("This device has too little free space. Open a folder here, and upload the files with New instead.");
    showToast(t("Nothing was received"), { detail, isError: true });
    return void eraseCache("share");
  }
  openDialog({ kind: "receivedFiles", files });
  const stop = useOverlays.subscribe(({ dialog }, before) => {
    if (before.dialog?.kind !== "receivedFiles" || dialog === before.dialog) return;
    stop();
    void eraseCache("share");
  });
}

/** A form escapes the quotation marks in a file's name, and browsers do not undo that when they read it. */
function withOriginalName(file: File): File {
  return new File([file], file.name.replaceAll("%22", '"'), { type: file.type, lastModified: file.lastModified });
}

/** Asks where to upload shared files. It names them, because they may come from a web site that the user did not ask. */
export function ReceivedFilesDialog(props: { readonly files: readonly File[]; readonly rootId: number }): ReactNode {
  const { files, rootId } = props;
  const names = formatNames(
    files.slice(0, 5).map(({ name }) => name),
    files.length,
  );
  const size = formatSize(sumOf(files, (file) => file.size));
  return (
    <FolderDialog
      title={t("Upload {count, plural, one {# shared file} other {# shared files}}", { count: files.length })}
      initialId={rootId}
      rootId={rootId}
      disabledIds={[]}
      confirmLabel={(folder) => t("Upload to {folder}", { folder })}
      onConfirm={(parentId) => {
        offerUpload({ parentId, folderName: folderName(parentId), files });
        closeDialog();
      }}
    >
      <p className={styles.received}>
        {t("You received {names} ({size}). Cancel if you did not share this yourself.", { names, size })}
      </p>
    </FolderDialog>
  );
}

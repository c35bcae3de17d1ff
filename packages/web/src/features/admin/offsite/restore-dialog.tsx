import { formatBytes, nameBytesMax } from "@holdfast/base";
import type { SnapshotItem } from "@holdfast/proto/offsite/v1/folder_restore";
import { useState, type ReactNode } from "react";
import { formatItems } from "../../../lib/format.ts";
import form from "../actions/form.module.css";
import { Field, FormDialog } from "../parts/form-dialog.tsx";
import { folderRestores, offsiteProblemOf } from "./use-offsite.ts";
import type { SnapshotPlace } from "./use-snapshot-listing.ts";

interface RestoreDialogProps {
  readonly place: SnapshotPlace;
  /** The item at `place`. */
  readonly item: SnapshotItem;
  readonly isOwnerDeleted: boolean;
  readonly onStarted: () => void;
  readonly onClose: () => void;
}

/** Starts a job that copies an item of a snapshot into a new folder. */
export function RestoreDialog({ place, item, isOwnerDeleted, onStarted, onClose }: RestoreDialogProps): ReactNode {
  const [into, setInto] = useState("");
  const [folderName, setFolderName] = useState("");
  const [hasOlderVersions, setHasOlderVersions] = useState(true);
  const [mayPublish, setMayPublish] = useState(false);
  const save = async () => {
    await folderRestores.restoreFolder({
      ...place,
      into: into.trim(),
      folderName: folderName.trim(),
      skipsOlderVersions: !hasOlderVersions,
      mayPublish,
    });
    onStarted();
    return `The restore of ${item.name} was started`;
  };
  const files = `${formatItems(Number(item.fileCount), "file")} (${formatBytes(Number(item.sizeBytes))})`;
  return (
    <FormDialog
      title={`Restore ${item.name}`}
      text={`Holdfast copies ${files} into a new folder${isOwnerDeleted ? "" : ` of ${place.owner}`}. The copies count towards the storage quota. Nothing is overwritten, and shares and public links are not restored. In a team folder, all members can open the copies.`}
      verb="Restore"
      explain={offsiteProblemOf}
      save={save}
      onClose={onClose}
    >
      {isOwnerDeleted && (
        <Field
          label="Account or team folder that receives the files"
          placeholder="E-mail address or team folder"
          required
          hint={`${place.owner} is no longer in this cluster.`}
          value={into}
          onChange={({ target }) => setInto(target.value)}
        />
      )}
      <Field
        label="Name of the new folder"
        placeholder="Optional"
        maxLength={nameBytesMax}
        hint="By default, the name ends with “restored” and the date of the snapshot."
        value={folderName}
        onChange={({ target }) => setFolderName(target.value)}
      />
      {item.olderVersionsBytes > 0n && (
        <label className={form.check}>
          <input
            type="checkbox"
            checked={hasOlderVersions}
            onChange={({ target }) => setHasOlderVersions(target.checked)}
          />
          Also restore older versions ({formatBytes(Number(item.olderVersionsBytes))})
        </label>
      )}
      <label className={form.check}>
        <input type="checkbox" checked={mayPublish} onChange={({ target }) => setMayPublish(target.checked)} />
        Restore even if the files become public
      </label>
    </FormDialog>
  );
}

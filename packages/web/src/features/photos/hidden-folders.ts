import { ignoringKinds, noMediaName } from "@holdfast/base";
import { t } from "../../lib/i18n.ts";
import { randomHex } from "../../lib/random.ts";
import { drive } from "../../lib/rpc.ts";
import { showFailure } from "../../ui/failure-toast.ts";
import { showToast } from "../../ui/toast-store.ts";
import { folderName } from "../files/drive-store.ts";
import { putFile } from "../files/editor/put-file.ts";

/** Looks for the files that hide a folder, in the folder itself and in those above it. Errors: notFound, unavailable. */
export async function findNoMediaFiles(folderId: number) {
  const { entry, ancestors } = await drive.getEntry({ entryId: BigInt(folderId) });
  const names = [...ancestors, entry].slice(1).map((folder) => folder?.name);
  const paths = names.map((_name, at) => ["", ...names.slice(0, at + 1), noMediaName].join("/"));
  const files = await Promise.all(paths.map((path) => drive.getEntry({ path }).catch(ignoringKinds("notFound"))));
  return { ownId: files.pop()?.entry?.entryId, isInherited: files.some((file) => file !== undefined) };
}

/** Hides a folder from Photos by creating a `.nomedia` file in it, and reports the outcome. */
export async function hideFromPhotos(folderId: number): Promise<void> {
  const name = folderName(folderId);
  const show = () => showInPhotos(folderId);
  try {
    const destination = { parentId: folderId, name: noMediaName, ifTaken: "fail" } as const;
    const isNew = (await putFile(destination, new Blob()).catch(ignoringKinds("nameTaken"))) !== undefined;
    const action = { label: t("Show in Photos"), onSelect: () => void show() };
    if (isNew) showToast(t("{name} and its subfolders are now hidden from Photos", { name }), { undo: show });
    else showToast(t("{name} is already hidden from Photos", { name }), { action });
  } catch (thrown) {
    showFailure(thrown);
  }
}

/** Moves a folder's `.nomedia` file to the trash, and reports any failure. */
export async function showInPhotos(folderId: number): Promise<void> {
  try {
    const { ownId } = await findNoMediaFiles(folderId);
    if (ownId !== undefined) await drive.trashEntry({ requestId: randomHex(), entryId: ownId });
  } catch (thrown) {
    showFailure(thrown);
  }
}

import { ignoreHoldfastError, unreadableReason } from "@holdfast/base";
import { contentUrl } from "../../lib/addresses.ts";
import { isLinkPage } from "../../lib/base-path.ts";
import { explainFailure } from "../../lib/failure.ts";
import { drive } from "../../lib/rpc.ts";
import { showToast } from "../../ui/toast-store.ts";
import { unreadableTexts } from "../../ui/unreadable-badge.tsx";
import { entriesOf } from "./drive-store.ts";
import type { DriveEntry } from "./model/entry.ts";

/** Downloads a single file directly, and folders or several entries as a zip. The browser shows the progress. */
export async function downloadEntries(ids: readonly number[]): Promise<void> {
  const [single, ...others] = entriesOf(ids);
  try {
    if (single?.kind === "file" && others.length === 0) return await downloadFile(single);
    const { prepareArchive } = await import("./archive.ts");
    save(await prepareArchive(ids));
  } catch (thrown) {
    const { title, advice } = explainFailure(thrown);
    showToast(`Nothing was downloaded. ${title}`, { detail: advice, isError: true });
  }
}

/**
 * Downloads one file. A browser would not say why a download failed, so the server is asked first if the file is marked
 * as unreadable or is reached through a link, which may have expired.
 */
async function downloadFile(file: DriveEntry): Promise<void> {
  const isDoubtful = file.unreadable !== undefined || isLinkPage;
  const fresh = isDoubtful ? await drive.getEntry({ entryId: BigInt(file.id) }) : undefined;
  const reason = unreadableReason(fresh?.entry?.unreadable ?? 0);
  if (reason === undefined) {
    save(contentUrl(file));
    recordOpening(file.id);
  } else showToast(`“${file.name}” can’t be downloaded`, { detail: unreadableTexts[reason].advice, isError: true });
}

/** Adds a file to the Recent list in the background. A failure is ignored, because it affects only that list. */
export function recordOpening(id: number): void {
  if (!isLinkPage) drive.recordOpening({ entryId: BigInt(id) }).catch(ignoreHoldfastError);
}

/** Lets the browser download a URL. The response provides the file name. */
export function save(address: string): void {
  const anchor = document.createElement("a");
  anchor.href = address;
  anchor.download = "";
  anchor.click();
}

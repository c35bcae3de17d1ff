import { ignoreHoldfastError, unreadableReason } from "@holdfast/base";
import { contentUrl } from "../../lib/addresses.ts";
import { isLinkPage } from "../../lib/base-path.ts";
import { explainFailure, failureText } from "../../lib/failure.ts";
import { t } from "../../lib/i18n.ts";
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
    showToast(t("The download could not be started"), { detail: failureText(explainFailure(thrown)), isError: true });
  }
}

/**
 * Downloads one file. Browsers do not say why a download failed, so the file is checked first in two cases: if it is
 * marked as unreadable, or if the page was opened through a public link, which may have expired.
 */
async function downloadFile(file: DriveEntry): Promise<void> {
  const needsCheck = file.unreadable !== undefined || isLinkPage;
  const fresh = needsCheck ? await drive.getEntry({ entryId: BigInt(file.id) }) : undefined;
  const reason = unreadableReason(fresh?.entry?.unreadable ?? 0);
  if (reason === undefined) {
    save(contentUrl(file));
    recordOpening(file.id);
  } else
    showToast(t("“{name}” can’t be downloaded", { name: file.name }), {
      detail: unreadableTexts[reason].advice,
      isError: true,
    });
}

/** Adds a file to the Recent list in the background. A failure is ignored, because it affects only that list. */
export function recordOpening(id: number): void {
  if (!isLinkPage) drive.recordOpening({ entryId: BigInt(id) }).catch(ignoreHoldfastError);
}

/** Starts a browser download of a URL. The response provides the file name. */
export function save(address: string): void {
  const anchor = document.createElement("a");
  anchor.href = address;
  anchor.download = "";
  anchor.click();
}

import { errorFromHttp, listWords, unreadableReason } from "@holdfast/base";
import { gatewayUrl, pageMark } from "../../lib/base-path.ts";
import { contentUrl } from "../../lib/addresses.ts";
import { explainFailure } from "../../lib/failure.ts";
import { drive } from "../../lib/rpc.ts";
import { showToast } from "../../ui/toast-store.ts";
import { unreadableTexts } from "../../ui/unreadable-badge.tsx";
import { useDrive } from "./drive-store.ts";
import type { DriveEntry } from "./model/entry.ts";

interface Archive {
  readonly address: string;
  /** Files that can't be read. */
  readonly leftOut: readonly { readonly path: string }[];
}

const namedFilesMax = 5;

/** Downloads a single file directly, and folders or several entries as a zip. The browser shows the progress. */
export async function downloadEntries(ids: readonly number[]): Promise<void> {
  const { entries } = useDrive.getState();
  const [single, ...others] = ids.flatMap((id) => entries.get(id) ?? []);
  try {
    if (single?.kind === "file" && others.length === 0) return await downloadFile(single);
    const { address, leftOut } = await makeArchive(ids);
    save(gatewayUrl(address.replace(/^\//, "")));
    if (leftOut.length > 0) tellLeftOut(leftOut.map(({ path }) => path));
  } catch (thrown) {
    const { title, advice } = explainFailure(thrown);
    showToast(`Nothing was downloaded. ${title}`, { detail: advice, isError: true });
  }
}

/** A browser would show a failed download without the reason. The mark may be out of date, so it is asked for again. */
async function downloadFile(file: DriveEntry): Promise<void> {
  const fresh = file.unreadable === undefined ? undefined : await drive.getEntry({ entryId: BigInt(file.id) });
  const reason = unreadableReason(fresh?.entry?.unreadable ?? 0);
  if (reason === undefined) return save(contentUrl(file));
  showToast(`“${file.name}” can’t be downloaded`, { detail: unreadableTexts[reason].advice, isError: true });
}

function tellLeftOut(paths: readonly string[]): void {
  const more = paths.length > namedFilesMax ? [`${paths.length - namedFilesMax} more`] : [];
  showToast(`The zip lacks ${paths.length === 1 ? "1 file" : `${paths.length} files`} that can’t be read`, {
    detail: listWords([...paths.slice(0, namedFilesMax), ...more]),
    isError: true,
  });
}

/** Creates a zip on the server. Errors: notFound, unavailable. */
async function makeArchive(ids: readonly number[]): Promise<Archive> {
  const answer = await fetch(gatewayUrl("api/v1/archives"), {
    method: "POST",
    headers: [["Content-Type", "application/json"], [...pageMark]],
    body: JSON.stringify({ entryIds: ids.map(String), skipUnreadable: true }),
  }).catch(() => undefined);
  if (answer?.ok !== true) throw errorFromHttp(answer?.status ?? 0, (await answer?.text()) ?? "");
  return (await answer.json()) as Archive;
}

/** The server's response contains the file name. */
export function save(address: string): void {
  const anchor = document.createElement("a");
  anchor.href = address;
  anchor.download = "";
  anchor.click();
}

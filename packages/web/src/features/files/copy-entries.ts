import { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import { isRetryable } from "../../lib/failure.ts";
import { formatItems } from "../../lib/format.ts";
import { randomHex } from "../../lib/random.ts";
import { drive } from "../../lib/rpc.ts";
import { after, delay } from "../../lib/time.ts";
import { closeToast, rewordToast, showToast } from "../../ui/toast-store.ts";
import { folderName } from "./drag.ts";
import { entriesOf } from "./drive-store.ts";
import type { DriveEntry } from "./model/entry.ts";
import { adopt, trashEntries } from "./operations.ts";
import { runBulkAction, describeEntries } from "./bulk-action.ts";

/** A copy that finishes sooner shows no progress message. */
const progressAfterMs = 300;
const pollMs = 400;

/** Copies entries into a folder. If a name exists there, the copy gets a number. Stop and undo trash the copies. */
export async function copyEntries(ids: readonly number[], targetId: number): Promise<void> {
  const sources = entriesOf(ids);
  const copyIds: number[] = [];
  const copied: DriveEntry[] = [];
  const stop = new AbortController();
  let toastId = 0;
  const cancelToast = after(progressAfterMs, () => {
    const action = { label: "Stop", onSelect: () => stop.abort() };
    toastId = showToast(`Copying ${describeEntries(sources)}`, { isBusy: true, action });
  });
  await runBulkAction(sources, {
    refused: "could not be copied",
    act: async (source) => {
      if (stop.signal.aborted) return;
      const { entry, isCopying } = await drive.copyEntry({
        requestId: randomHex(),
        entryId: BigInt(source.id),
        targetParentId: BigInt(targetId),
        conflict: ConflictPolicy.KEEP_BOTH,
      });
      const copyId = adopt(entry, 0);
      copyIds.push(copyId);
      const showProgress = (count: number) =>
        rewordToast(toastId, `Copying ${source.name}: ${formatItems(count, "file")} so far`);
      if (isCopying) await awaitCopy(copyId, showProgress, stop.signal);
      copied.push(source);
    },
  });
  cancelToast();
  closeToast(toastId);
  const undo = () => trashEntries(copyIds);
  if (stop.signal.aborted) await undo();
  else if (copied.length > 0) showToast(`Copied ${describeEntries(copied)} to ${folderName(targetId)}`, { undo });
}

/**
 * Waits until the server has finished copying into a new folder, or until the signal aborts, and reports the number of
 * files meanwhile. Throws the error with which the copy failed.
 */
export async function awaitCopy(
  folderId: number,
  onProgress: (fileCount: number) => void,
  signal = new AbortController().signal,
): Promise<void> {
  while (!signal.aborted) {
    try {
      const { isCopying, fileCount } = await drive.getCopy({ entryId: BigInt(folderId) });
      if (!isCopying) return;
      onProgress(Number(fileCount));
    } catch (thrown) {
      if (!isRetryable(thrown)) throw thrown;
    }
    await delay(pollMs, signal);
  }
}

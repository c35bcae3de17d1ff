import { backOffMs, isHoldfastError, secondMs, sumOf } from "@holdfast/base";
import { ExtractionState, NoticeReason } from "@holdfast/proto/extraction/v1/model";
import type { Timers } from "@holdfast/runtime";
import { checkArchives, type CheckedArchive } from "./check-archives.ts";
import type { Attempt } from "./deps.ts";
import { Layout } from "./layout.ts";
import { findPhotoDates, setLateDates } from "./photo-dates.ts";
import { createFolders, storeFiles } from "./store-files.ts";

const triesMax = 8;
const retryPauses = { minMs: 100, maxMs: 30 * secondMs };

/**
 * Checks the archives of an extraction, and then stores whatever the destination lacks. It can be repeated after any
 * interruption, and even run at two gateways at once, without creating duplicates. Throws the reason for a failure.
 */
export async function extractArchives(attempt: Attempt, timers: Timers): Promise<void> {
  let archives: readonly CheckedArchive[] | undefined;
  for (let failureCount = 0; ; failureCount++) {
    const { extractedFileCount } = attempt.status.progress;
    try {
      attempt.status.progress.fraction = 0;
      archives ??= await checkArchives(attempt);
      return await addMissingItems(attempt, archives);
    } catch (error) {
      // If somebody has taken a name or changed a file in the meantime, the next layout takes that into account.
      const mayPass = isHoldfastError(
        error,
        "nameTaken",
        "versionConflict",
        "unavailable",
        "deadline",
        "notLeader",
        "tooBusy",
      );
      if (attempt.status.progress.extractedFileCount > extractedFileCount) failureCount = 0;
      if (!mayPass || failureCount + 1 >= triesMax) throw error;
      await timers.sleep(backOffMs(retryPauses, failureCount), attempt.scope().signal);
    }
  }
}

async function addMissingItems(attempt: Attempt, archives: readonly CheckedArchive[]): Promise<void> {
  const layout = await Layout.of(attempt, archives);
  const { newFolders, newFiles, progress, notices } = layout;
  await attempt.requester().query("checkExtractionFits", {
    folderId: attempt.order.folderId,
    sizeBytes: BigInt(sumOf([...newFiles.keys()], ({ sizeBytes }) => sizeBytes)),
    itemCount: newFolders.length + sumOf([...newFiles.values()], ({ updated }) => (updated === undefined ? 1 : 0)),
    levelCount: newFolders.reduce((deepest, { depth }) => Math.max(deepest, depth), 0),
  });
  const lateDates = await findPhotoDates(attempt, layout);
  for (const { item, modifiedAtMs } of newFiles.values()) {
    if (modifiedAtMs !== item.modifiedAtMs) continue;
    if (item.timeKind === "local") layout.count("localTimeFileCount");
    if (item.timeKind === "invalid") layout.warn(item.path, NoticeReason.DATE_INVALID);
  }
  Object.assign(attempt.status, { state: ExtractionState.EXTRACTING, progress, notices });
  // The totals must be in the log before the first write, because they tell the user that the folder may have changed.
  await attempt.report();
  await setLateDates(attempt, lateDates);
  await createFolders(attempt, newFolders);
  await storeFiles(attempt, archives, layout);
}

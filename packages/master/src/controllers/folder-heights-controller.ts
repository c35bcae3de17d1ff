import { readerOf } from "@holdfast/domain/store";
import { entryKind, entryTable, unmeasuredIds } from "@holdfast/domain/tree";
import { untilWoken } from "@holdfast/runtime";
import { tableRange } from "../indexes/table-range.ts";
import { submitEvents, type Controller } from "./controller.ts";
import type { StepControllerOptions } from "./step-controller.ts";

/** The maximum number of entries in one batch, and the maximum number of folders among those entries. */
const batchEntriesMax = 2000;
const batchFoldersMax = 100;

/**
 * Computes the heights of the folders that were created before feature level 10. This work is done only once, after the
 * cluster has reached that level.
 */
export function createFolderHeightsController({
  intervalMs,
  store,
  submitter,
}: Pick<StepControllerOptions, "intervalMs" | "store" | "submitter">): Controller {
  return {
    name: "folder-heights",
    intervalMs,
    step: async (isLeading) => {
      while (isLeading()) {
        const ids = unmeasuredIds(readerOf(store));
        if (ids === undefined) return untilWoken;
        const event = { kind: "foldersMeasured", ...(await nextFolders(store, ids)) } as const;
        await submitEvents(submitter, "folder-heights", () => [event]);
      }
      return 0;
    },
  };
}

/** Returns the folders of the next batch, and the last entry id that the batch covers. */
async function nextFolders(
  store: StepControllerOptions["store"],
  { firstId, lastId }: { readonly firstId: number; readonly lastId: number },
): Promise<{ readonly folderIds: readonly number[]; readonly throughId: number }> {
  const range = { prefix: [firstId], through: [lastId], limit: batchEntriesMax } as const;
  const folderIds: number[] = [];
  let entryCount = 0;
  for await (const [[entryId], { kind }] of tableRange(store, entryTable, range)) {
    if (kind === entryKind.folder) folderIds.push(entryId);
    entryCount += 1;
    if (entryCount === batchEntriesMax || folderIds.length === batchFoldersMax)
      return { folderIds, throughId: entryId };
  }
  return { folderIds, throughId: lastId };
}

import { sharedWithMeName } from "@holdfast/base";
import { randomHex } from "../../lib/random.ts";
import { shares } from "../../lib/share-client.ts";
import { runBulkAction } from "./bulk-action.ts";
import { entriesOf, noteSharingChange } from "./drive-store.ts";
import type { DriveEntry } from "./model/entry.ts";

/** Hides entries of "Shared with me" for this user, or shows them again; with an undo. */
export function setHidden(ids: readonly number[], isHidden: boolean): Promise<void> {
  const setting = (wanted: boolean) => ({
    refused: `could not be ${wanted ? "hidden" : "shown again"}`,
    async act({ id }: DriveEntry) {
      await shares.setShareHidden({ requestId: randomHex(), entryId: BigInt(id), isHidden: wanted });
      noteSharingChange();
    },
  });
  return runBulkAction(entriesOf(ids), {
    ...setting(isHidden),
    done: (what) =>
      isHidden ? `Hid ${what}, only for you. Nothing was deleted.` : `Back in ${sharedWithMeName}: ${what}`,
    undo: (entries) => runBulkAction(entries, setting(!isHidden)),
  });
}

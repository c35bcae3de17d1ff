import { safeInteger } from "@holdfast/base";
import { isRetryable } from "../../lib/failure.ts";
import { drive } from "../../lib/rpc.ts";
import { delay } from "../../lib/time.ts";
import { useDrive } from "./drive-store.ts";

const retryMs = 2000;
const stars = { isLoading: false, isOutdated: false };

/**
 * Reloads the ids of the starred entries, one request at a time. A response is discarded if the stars changed while it
 * was in flight.
 */
export async function reloadStars(): Promise<void> {
  stars.isOutdated = true;
  if (stars.isLoading) return;
  stars.isLoading = true;
  while (stars.isOutdated) {
    stars.isOutdated = false;
    try {
      const { entries, trashedEntryIds } = await drive.listStarred({});
      const ids = [...entries.flatMap(({ entry }) => entry?.entryId ?? []), ...trashedEntryIds];
      if (!stars.isOutdated) useDrive.setState({ starredIds: new Set(ids.map((id) => safeInteger(id))) });
    } catch (thrown) {
      stars.isOutdated ||= isRetryable(thrown);
      await delay(retryMs);
    }
  }
  stars.isLoading = false;
}

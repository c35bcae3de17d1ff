import { backOffMs } from "@holdfast/base";
import type { UploadItem } from "./upload-item.ts";

/** The range of the delay before a retry. */
export const retryPauses = { minMs: 1000, maxMs: 16_000 };
/** The number of retries before an item fails. */
export const retriesMax = 5;
/** While the device is offline, the attempts stay at this number, so that the upload soon notices a new connection. */
const offlineAttempt = 2;

/** The circumstances of a failed request. `jitter` is a random number in [0, 1). */
export interface FailedAt {
  readonly part?: number;
  readonly nowMs: number;
  readonly jitter: number;
  readonly isOffline?: boolean;
}

/** Sets the time of an item's next attempt. Returns false if none is left. A device that is offline never gives up. */
export function scheduleRetry(item: UploadItem, at: FailedAt): boolean {
  if (at.isOffline === true) item.attempt = Math.min(item.attempt, offlineAttempt);
  if (item.attempt >= retriesMax) return false;
  item.retryAtMs = at.nowMs + backOffMs(retryPauses, item.attempt, at.jitter);
  item.attempt += 1;
  return true;
}

/** Decides when a gateway reports that it cannot reach a leader. */
import { alertDelayMs, allClearDelayMs, dayMs } from "@holdfast/base";

/** What a gateway knows about its contact with the leader. */
export interface Contact {
  readonly isLost: boolean;
  /** The monotonic time at which `isLost` last changed. */
  readonly sinceMs: number;
  /** Whether an alert has been sent, and no all-clear since. */
  readonly isAlerted: boolean;
  /** The number of all-clears since the last full day of contact. */
  readonly returnCount: number;
}

/** Adds the result of a check at a monotonic time. A message is due whenever `isAlerted` changes. */
export function advanceContact(before: Contact, isLost: boolean, nowMs: number): Contact {
  if (isLost !== before.isLost) return { ...before, isLost, sinceMs: nowMs };
  const lastedMs = nowMs - before.sinceMs;
  if (isLost) return lastedMs >= alertDelayMs ? { ...before, isAlerted: true } : before;
  if (before.isAlerted && lastedMs >= allClearDelayMs(before.returnCount))
    return { ...before, isAlerted: false, returnCount: before.returnCount + 1 };
  return lastedMs >= dayMs ? { ...before, returnCount: 0 } : before;
}

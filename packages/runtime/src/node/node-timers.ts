import { assert } from "@holdfast/base";
import type { Timers } from "../ports/timers.ts";
import { sleepWith } from "../sleep.ts";

/** The longest delay that Node supports (2^31 - 1 ms, or 24 days). A longer timer would fire immediately. */
const delayMsMax = 2_147_483_647;

/** The `Timers` port on Node's event loop. */
export function createNodeTimers(): Timers {
  const after: Timers["after"] = (delayMs, callback) => {
    assert(delayMs >= 0 && delayMs <= delayMsMax, "a timer's delay is between 0 ms and 24 days");
    // `setTimeout` would wait for at least 1 ms.
    if (delayMs === 0) {
      const soon = setImmediate(callback);
      return { cancel: () => clearImmediate(soon) };
    }
    const handle = setTimeout(callback, delayMs);
    return { cancel: () => clearTimeout(handle) };
  };
  return {
    after,
    every: (intervalMs, callback) => {
      assert(intervalMs > 0 && intervalMs <= delayMsMax, "a timer's interval is between 1 ms and 24 days");
      const handle = setInterval(callback, intervalMs);
      return { cancel: () => clearInterval(handle) };
    },
    sleep: (delayMs, signal) => sleepWith(after, delayMs, signal),
  };
}

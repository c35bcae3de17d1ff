import { isHoldfastError } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import { RecurringWork, type Timers } from "@holdfast/runtime";
import type { FileBytes } from "./ports.ts";

/** Pause between two runs while a node is low on space, when somebody may be waiting for what was deleted. */
const lowOnSpacePauseMs = 1000;

/** Rewrites packs with dead bytes from time to time. The signal ends a run; `stop` waits for it. */
export function startCompaction(
  { bytes, timers, logger }: { readonly bytes: FileBytes; readonly timers: Timers; readonly logger: Logger },
  intervalMs: number,
  signal: AbortSignal,
): Pick<RecurringWork, "stop"> {
  let lastReason = "";
  const work = new RecurringWork(timers, intervalMs, async () => {
    try {
      while (await bytes.compact(signal)) await timers.sleep(Math.min(intervalMs, lowOnSpacePauseMs), signal);
      lastReason = "";
    } catch (error) {
      if (signal.aborted) return;
      if (!isHoldfastError(error)) throw error;
      if (error.message !== lastReason) logger.info("gateway.compaction_postponed", { reason: error.message });
      lastReason = error.message;
    }
  });
  work.start();
  return work;
}

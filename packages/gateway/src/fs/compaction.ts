import { isHoldfastError } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import { RecurringWork, type Clock, type Timers } from "@holdfast/runtime";
import type { FileBytes } from "./ports.ts";

/** Pause between two runs while a node is low on space, when somebody may be waiting for what was deleted. */
const lowOnSpacePauseMs = 1000;

/** Rewrites damaged packs and packs with dead bytes from time to time. The signal ends a run; `stop` waits for it. */
export function startCompaction(
  {
    bytes,
    timers,
    clock,
    logger,
  }: { readonly bytes: FileBytes; readonly timers: Timers; readonly clock: Clock; readonly logger: Logger },
  intervalMs: number,
  signal: AbortSignal,
): Pick<RecurringWork, "stop"> {
  // Each has its own timer, so that neither waits for the other or fails with it.
  const repeat = (run: () => Promise<void>, logPostponed: (reason: string) => void): RecurringWork => {
    let lastReason = "";
    const work = new RecurringWork({ timers, clock }, intervalMs, async () => {
      try {
        await run();
        lastReason = "";
      } catch (error) {
        if (signal.aborted) return;
        if (!isHoldfastError(error)) throw error;
        if (error.message !== lastReason) logPostponed(error.message);
        lastReason = error.message;
      }
    });
    work.start();
    return work;
  };
  const compact = async (): Promise<void> => {
    while (await bytes.compact(signal)) await timers.sleep(Math.min(intervalMs, lowOnSpacePauseMs), signal);
  };
  const works = [
    repeat(compact, (reason) => logger.info("gateway.compaction_postponed", { reason })),
    repeat(
      () => bytes.salvage(signal),
      (reason) => logger.info("gateway.salvage_postponed", { reason }),
    ),
  ];
  return { stop: async () => void (await Promise.all(works.map((work) => work.stop()))) };
}

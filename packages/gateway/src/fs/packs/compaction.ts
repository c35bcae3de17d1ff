import { isHoldfastError } from "@holdfast/base";
import { RecurringWork, type RestState } from "@holdfast/runtime";
import type { FileSystemDeps } from "../deps.ts";

/**
 * The pause between runs while a node is low on space. It is short because someone may be waiting for space to be
 * freed.
 */
const lowOnSpacePauseMs = 1000;

/**
 * Periodically rewrites packs that are damaged or contain deleted data. Aborting `signal` cancels the current run, and
 * `stop` waits until that run has ended.
 */
export function startCompaction(
  {
    bytes,
    timers,
    clock,
    rest,
    logger,
  }: Pick<FileSystemDeps, "bytes" | "timers" | "clock" | "logger"> & { readonly rest?: RestState | undefined },
  intervalMs: number,
  signal: AbortSignal,
): Pick<RecurringWork, "stop"> {
  // Compaction and salvage have separate timers, so that a delay or failure in one does not affect the other. If
  // several runs in a row are postponed for the same reason, the reason is logged only once.
  const repeat = (run: () => Promise<void>, logPostponed: (reason: string) => void): RecurringWork => {
    let lastReason: string | undefined;
    const work = new RecurringWork({ timers, clock, rest }, intervalMs, async () => {
      try {
        await run();
        lastReason = undefined;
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

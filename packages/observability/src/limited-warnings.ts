import type { Clock } from "@holdfast/runtime";
import type { LogFields, Logger } from "./logger.ts";

const periodMs = 60_000;
const linesMax = 20;

/**
 * Returns a function that logs at most 20 warnings a minute. Use it for warnings that outsiders can trigger, so that an
 * attacker cannot fill the disk with log lines. The first warning after the minute has ended reports the number of
 * skipped warnings in `omittedCount`.
 */
export function limitWarnings(logger: Logger, clock: Pick<Clock, "monotonicMs">): Logger["warn"] {
  let periodStartMs = Number.NEGATIVE_INFINITY;
  let lineCount = 0;
  return (event: string, fields?: LogFields): void => {
    const nowMs = clock.monotonicMs();
    const isNewPeriod = nowMs - periodStartMs >= periodMs;
    const omittedCount = isNewPeriod ? Math.max(0, lineCount - linesMax) : 0;
    if (isNewPeriod) periodStartMs = nowMs;
    lineCount = isNewPeriod ? 1 : lineCount + 1;
    if (lineCount <= linesMax) logger.warn(event, omittedCount === 0 ? fields : { ...fields, omittedCount });
  };
}

import { silentLogger, type Logger } from "@holdfast/observability";
import type { SimProcess } from "@holdfast/runtime/sim";
import { internalErrorEvents } from "@holdfast/tests-defects/internal-errors";

/** A process survives an internal error, but a simulated run has to fail on it. */
export function strictLogger({ timers }: SimProcess): Logger {
  const logger: Logger = {
    ...silentLogger,
    error: (event, fields) => {
      if (!internalErrorEvents.includes(event)) return;
      // A timer throws the error, because the code that logs it could catch it again.
      timers.after(0, () => {
        throw new Error(`${event} was logged: ${JSON.stringify(fields)}`);
      });
    },
    child: () => logger,
  };
  return logger;
}

import { silentLogger, type Logger } from "@holdfast/observability";
import type { SimProcess } from "@holdfast/runtime/sim";
import { internalErrorEvents } from "@holdfast/tests-defects/internal-errors";

/**
 * Returns a logger that fails the simulated run when an internal error is logged. A real process would survive such an
 * error.
 */
export function strictLogger({ timers }: SimProcess): Logger {
  const logger: Logger = {
    ...silentLogger,
    error: (event, fields) => {
      if (!internalErrorEvents.includes(event)) return;
      // Throw the error from a timer, so that the code that called the logger cannot catch the error.
      timers.after(0, () => {
        throw new Error(`${event} was logged: ${JSON.stringify(fields)}`);
      });
    },
    child: () => logger,
  };
  return logger;
}

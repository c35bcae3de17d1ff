import { hourMs, minuteMs } from "./time/durations.ts";

/** How long a problem must last before administrators are alerted. A machine can restart within this time. */
export const alertDelayMs = 2 * minuteMs;

/**
 * Returns how long a problem must stay away before its all-clear is sent. `returnCount` says how often it has returned
 * after an all-clear. The delay grows with that number, so that a flapping machine causes only a few messages.
 */
export function allClearDelayMs(returnCount: number): number {
  return [minuteMs, 10 * minuteMs][returnCount] ?? 6 * hourMs;
}

/** Among the recipients of an alert, this user id stands for the alert URL. */
export const alertUrlRecipientId = 0;

import { minuteMs } from "../time/durations.ts";

/** How long a code that is sent by e-mail or text message is valid. */
export const codeLifetimeMs = 5 * minuteMs;

import { hourMs, minuteMs, secondMs } from "@holdfast/base";

/** Clocks are changed only at the start of a quarter of an hour. */
const periodMs = 15 * minuteMs;

/** Returns whether a text is the name of a time zone, such as "Europe/Berlin". */
export function isTimeZone(name: string): boolean {
  try {
    return offsetFormatOf(name).resolvedOptions().timeZone !== "";
  } catch (thrown) {
    if (thrown instanceof RangeError) return false;
    throw thrown;
  }
}

/**
 * Returns a function that converts a local time, given as if it were UTC, to ms since 1970. It applies the offset that
 * the zone had at that date. An empty name stands for UTC.
 */
export function localTimeConverter(timeZone: string): (localMs: number) => number {
  const format = offsetFormatOf(timeZone || "UTC");
  const offsetMsAt = (atMs: number): number => {
    const [, sign, hours = 0, minutes = 0, seconds = 0] =
      /GMT([+-])(\d+):(\d+):?(\d+)?/.exec(format.format(atMs)) ?? [];
    return (sign === "-" ? -1 : 1) * (Number(hours) * hourMs + Number(minutes) * minuteMs + Number(seconds) * secondMs);
  };
  let last = { period: NaN, offsetMs: 0 };
  return (localMs) => {
    const period = Math.floor(localMs / periodMs);
    // The first lookup can be on the wrong side of a change of the clocks, and the second one corrects it.
    if (period !== last.period) last = { period, offsetMs: offsetMsAt(localMs - offsetMsAt(localMs)) };
    return localMs - last.offsetMs;
  };
}

function offsetFormatOf(timeZone: string): Intl.DateTimeFormat {
  return new Intl.DateTimeFormat("en", { timeZone, timeZoneName: "longOffset" });
}

/**
 * Formats times to whole seconds. `Date`'s own formatting methods are not used because they are several times slower,
 * which is noticeable in large listings. The encoded times of files are accepted too.
 */
import { decodeFileTime } from "@holdfast/base";

const weekdays = "Sun Mon Tue Wed Thu Fri Sat".split(" ");
const months = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec".split(" ");
const twoDigits = Array.from({ length: 60 }, (_, number) => String(number).padStart(2, "0"));

/** Formats milliseconds since 1970 as an HTTP date, such as "Sun, 06 Nov 1994 08:49:37 GMT". */
export const httpDateOf = bySecond((date) => {
  if (!hasUsualYear(date)) return date.toUTCString();
  const day = `${twoDigits[date.getUTCDate()]} ${months[date.getUTCMonth()]} ${date.getUTCFullYear()}`;
  return `${weekdays[date.getUTCDay()]}, ${day} ${timeOfDay(date)} GMT`;
});

/** Formats milliseconds since 1970 in ISO 8601, in UTC but without the time zone, such as "1994-11-06T08:49:37". */
export const isoDateTimeOf = bySecond((date) => {
  if (!hasUsualYear(date)) return date.toISOString().slice(0, -5);
  return `${date.getUTCFullYear()}-${twoDigits[date.getUTCMonth() + 1]}-${twoDigits[date.getUTCDate()]}T${timeOfDay(date)}`;
});

function hasUsualYear(date: Date): boolean {
  const year = date.getUTCFullYear();
  return year >= 1000 && year <= 9999;
}

function timeOfDay(date: Date): string {
  return `${twoDigits[date.getUTCHours()]}:${twoDigits[date.getUTCMinutes()]}:${twoDigits[date.getUTCSeconds()]}`;
}

/** Caches the last result, because adjacent files in a folder were often stored within the same second. */
function bySecond(format: (date: Date) => string): (atMs: bigint | number) => string {
  let last = { second: Number.NaN, text: "" };
  return (atMs) => {
    const second = Math.floor(decodeFileTime(atMs) / 1000);
    if (second !== last.second) last = { second, text: format(new Date(second * 1000)) };
    return last.text;
  };
}

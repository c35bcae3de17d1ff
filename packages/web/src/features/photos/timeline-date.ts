/** The `date` in the URL of a timeline, such as "2008", "2008-06-28T14:05:00" or "undated". */
import type { Photo, Position } from "./loaded-photos.ts";

/** A part of a timeline to which the user can jump. Its text is a valid `date`. */
export type Period = number | "undated";

const lastSecond = "9999-12-31T23:59:59";
/** The prefix for the modification time of an undated photo. */
const undatedPrefix = /^undated-?/;

/** Returns the period under which a photo is shown. */
export function periodOf(photo: Photo | undefined): Period | undefined {
  return photo && (photo.isUndated === true ? "undated" : new Date(photo.shownMs).getFullYear());
}

/** Returns the `date` at which a timeline begins with a photo. */
export function dateOf({ isUndated, timeMs }: Position): string {
  return (isUndated === true ? "undated-" : "") + new Date(timeMs).toISOString().slice(0, lastSecond.length);
}

/** Returns the place just before the last photo of a `date`, or undefined if the date is missing or invalid. */
export function positionAt(date: string | undefined): Position | undefined {
  if (date === undefined) return undefined;
  const start = date.replace(undatedPrefix, "");
  const timeMs = Date.parse(`${start}${lastSecond.slice(start.length)}Z`) + 1000;
  return Number.isNaN(timeMs) ? undefined : { isUndated: start !== date, timeMs, id: 0 };
}

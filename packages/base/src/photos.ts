/** The number of photos that the masters check in one query. */
export const photosAtOnceMax = 1000;

/** A file with this name hides its folder and all subfolders from timelines, as it does on Android. */
export const noMediaName = ".nomedia";

/**
 * Converts the time of a photo for formatters that use this computer's time zone. A camera's local time, which is given
 * as if it were UTC, then reads the same in every zone. A time that really is in UTC is returned unchanged.
 */
export function shownPhotoTimeMs(timeMs: number, isUtc: boolean): number {
  // A date and time without "Z" is parsed as local time.
  return isUtc ? timeMs : Date.parse(new Date(timeMs).toISOString().slice(0, -1));
}

/** When a photo or video was taken. */
export interface TakenAt {
  /**
   * The time in milliseconds since 1970. If `takenAtOffsetMinutes` is missing, this is the camera's local time, treated
   * as UTC.
   */
  readonly takenAtMs: number;
  /** Offset of the camera's time zone from UTC. */
  readonly takenAtOffsetMinutes?: number;
}

/**
 * Parses EXIF's `DateTimeOriginal` ("2024:05:01 12:00:00") and `OffsetTimeOriginal` ("+02:00"). Returns no fields for
 * invalid dates.
 */
export function takenAt(tags: { readonly dateTime: string; readonly offset: string }): Partial<TakenAt> {
  const parts = /^(\d{4})[:-](\d\d)[:-](\d\d)[ T](\d\d):(\d\d):(\d\d)/.exec(tags.dateTime)?.slice(1).map(Number);
  if (parts === undefined) return {};
  const [year = 0, month = 0, day = 0, hour = 0, minute = 0, second = 0] = parts;
  const localMs = Date.UTC(year, month - 1, day, hour, minute, second);
  if (year === 0 || month === 0 || day === 0) return {};
  const offset = /^([+-])(\d\d):(\d\d)$/.exec(tags.offset);
  if (offset === null) return { takenAtMs: localMs };
  const minutes = (offset[1] === "-" ? -1 : 1) * (Number(offset[2]) * 60 + Number(offset[3]));
  return { takenAtMs: localMs - minutes * 60_000, takenAtOffsetMinutes: minutes };
}

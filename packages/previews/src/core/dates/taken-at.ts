import { minuteMs } from "@holdfast/base";

/** When a photo or video was taken. */
export interface TakenAt {
  /** The time in milliseconds since 1970. Without the other fields, this is the camera's local time, treated as UTC. */
  readonly takenAtMs: number;
  /** Offset of the camera's time zone from UTC. */
  readonly takenAtOffsetMinutes?: number;
  /** Set if the time is in UTC and the camera's time zone is unknown. */
  readonly isTakenAtUtc?: true;
}

const datePattern = /^(\d{4})(?:$|[:/-](\d\d)(?:$|[:/-](\d\d)(?:[ T](\d\d):(\d\d)(?::(\d\d))?(?:\.(\d*))?)?))(.*)/;
/** The year of the oldest surviving photograph. */
const yearMin = 1826;
/** Devices without a clock count from one of these days. */
const unsetDays = /^(1904|1970)-01-01T00/;

/**
 * Parses a date as EXIF ("2024:05:01 12:00:00") or ISO 8601 writes it, with an optional "Z" or offset. The date may end
 * after its year, month or day. Returns undefined for a malformed or impossible date.
 */
export function parseTakenAt(text = ""): TakenAt | undefined {
  const [, year, month = "01", day = "01", hour = "00", minute = "00", second = "00", fraction = "", zone = ""] =
    datePattern.exec(text.trim()) ?? [];
  const local = `${year}-${month}-${day}T${hour}:${minute}:${second}.${fraction.padEnd(3, "0").slice(0, 3)}Z`;
  const localMs = Date.parse(local);
  // `Date.parse` turns 30 February into a day in March.
  if (Number(year) < yearMin || new Date(localMs).getUTCDate() !== Number(day)) return undefined;
  if (text.includes(":") && unsetDays.test(local)) return undefined;
  if (zone === "Z") return { takenAtMs: localMs, isTakenAtUtc: true };
  const minutes = parseOffsetMinutes(zone);
  if (minutes === undefined) return { takenAtMs: localMs };
  return { takenAtMs: localMs - minutes * minuteMs, takenAtOffsetMinutes: minutes };
}

/** Parses an offset from UTC, such as "+02:00" or "-0330". Returns undefined for any other text. */
export function parseOffsetMinutes(text = ""): number | undefined {
  const [, sign, hours, minutes = 0] = /^ ?([+-])(0\d|1[0-4]):?([0-5]\d)?$/.exec(text) ?? [];
  return sign === undefined ? undefined : (sign === "-" ? -1 : 1) * (Number(hours) * 60 + Number(minutes));
}

/** Returns the first of these dates that `parseTakenAt` accepts. */
export function firstTakenAt(texts: readonly (string | undefined)[]): TakenAt | undefined {
  return texts.map((text) => parseTakenAt(text)).find((date) => date !== undefined);
}

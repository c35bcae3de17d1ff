import { toHex } from "@holdfast/base";
import type { BytePlan } from "../byte-plan.ts";
import { indexOfBytes, viewOf } from "../bytes.ts";
import { findMovieIndex } from "../movie-index.ts";
import { cameraOf, type Tags } from "../tags.ts";
import { firstTakenAt, parseOffsetMinutes, parseTakenAt, type TakenAt } from "./taken-at.ts";

/** The places in which a video can state when and how it was recorded. */
interface FilmMetadata {
  /** The container's tags, by their names in lower case. */
  readonly texts: ReadonlyMap<string, string>;
  /** The tags from the EXIF or XMP data that cameras and editors embed. */
  readonly embedded: Tags;
  readonly head: Uint8Array;
  /** The result of `readMovieDate`. */
  readonly created: TakenAt | undefined;
}

/**
 * Returns a video's date, camera and Live Photo identifier. The container's creation time is the last choice, because
 * it has no time zone and changes when a video is exported.
 */
export function recordingTags({ texts, embedded, head, created }: FilmMetadata): Tags {
  const apple = (name: string) => texts.get(`com.apple.quicktime.${name}`);
  const livePhotoId = apple("content.identifier");
  const { camera, ...embeddedDate } = embedded;
  // A date without a time is usually the release date of a film.
  const stated = texts.get("date") ?? texts.get("©day") ?? "";
  const date: Partial<TakenAt> | undefined =
    parseTakenAt(apple("creationdate")) ??
    (embedded.takenAtMs === undefined ? undefined : embeddedDate) ??
    firstTakenAt([camcorderDate(head), stated.includes(":") ? stated : "", texts.get("creation_time")]) ??
    created ??
    firstTakenAt([windowsMediaDate(head), texts.get("modification_date"), stated]);
  const takenAtOffsetMinutes = parseOffsetMinutes(texts.get("com.samsung.android.utc_offset"));
  const utcMs = date?.isTakenAtUtc && date.takenAtMs;
  return {
    ...cameraOf(camera),
    ...cameraOf(texts.get("com.android.manufacturer"), texts.get("com.android.model")),
    ...cameraOf(apple("make"), apple("model")),
    ...(livePhotoId === undefined ? {} : { livePhotoId }),
    ...(utcMs === undefined || takenAtOffsetMinutes === undefined ? date : { takenAtMs: utcMs, takenAtOffsetMinutes }),
  };
}

/** "mvhd", the header of a movie's index. */
const movieHeaderId = [0x6d, 0x76, 0x68, 0x64];
const secondsFrom1904To1970 = 2_082_844_800;

/** Reads the creation time of an MP4 or QuickTime file. Source: ISO/IEC 14496-12, 8.2.2. */
export function* readMovieDate(): BytePlan<TakenAt | undefined> {
  const layout = yield* findMovieIndex();
  if (layout === undefined) return undefined;
  const bytes = yield { offsetBytes: layout.index.offsetBytes, lengthBytes: 1024 };
  const at = indexOfBytes(bytes, movieHeaderId);
  if (at < 0 || at + 16 > bytes.length) return undefined;
  const seconds = bytes[at + 4] === 1 ? Number(viewOf(bytes).getBigUint64(at + 8)) : viewOf(bytes).getUint32(at + 8);
  // Some programs count from 1970 instead of 1904.
  const date = new Date(1000 * (seconds < secondsFrom1904To1970 ? seconds : seconds - secondsFrom1904To1970));
  return Number.isNaN(date.getTime()) ? undefined : parseTakenAt(date.toISOString());
}

/** The start of the id of ASF's File Properties Object. */
const filePropertiesId = [0xa1, 0xdc, 0xab, 0x8c, 0x47, 0xa9, 0xcf, 0x11];

/** Reads the creation date of a WMV file, which counts 100 ns since 1601. ffprobe does not report it. */
function windowsMediaDate(head: Uint8Array): string | undefined {
  const at = indexOfBytes(head, filePropertiesId);
  if (at < 0 || at + 56 > head.length) return undefined;
  return new Date(Date.UTC(1601, 0) + Number(viewOf(head).getBigUint64(at + 48, true) / 10_000n)).toISOString();
}

/** Reads the local time that AVCHD and DV camcorders write into their frames, as binary-coded decimal numbers. */
function camcorderDate(head: Uint8Array): string | undefined {
  const hex = toHex(head);
  // AVCHD has the fields 18 and 19 after "MDPM". H.264 inserts the byte 03 after two zero bytes.
  const unescaped = toHex(head.filter((byte, at) => byte !== 3 || head[at - 1] !== 0 || head[at - 2] !== 0));
  const avchd = /4d44504d..(?:.{10})*?18..(\d{4})(\d\d)19(\d\d)(\d\d)(\d\d)(\d\d)/.exec(unescaped);
  if (avchd !== null) return `${avchd.slice(1, 4).join("-")}T${avchd.slice(4).join(":")}`;
  // DV has the packs 62 and 63, whose unused bits can be set. Source: IEC 61834-4.
  const dv = /60.{8}61.{8}62..(..)(..)(\d\d)63..(..)(..)(..)/.exec(hex);
  if (dv === null || !hex.includes("1f0700")) return undefined;
  const [day, month, year, second, minute, hour] = [0x3f, 0x1f, 0xff, 0x7f, 0x7f, 0x3f].map((mask, at) =>
    (Number(`0x${dv[at + 1]}`) & mask).toString(16).padStart(2, "0"),
  );
  return `${Number(year) < 70 ? 20 : 19}${year}-${month}-${day}T${hour}:${minute}:${second}`;
}

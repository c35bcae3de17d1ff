/** The rules for the dates, pairs and copies of photos. After a change, raise `recipe` in `node/index-folder.ts`. */
import { dayMs, isFileTime, kindOf, minuteMs } from "@holdfast/base";
import { languages } from "@holdfast/i18n/languages";
import { parseTakenAt } from "@holdfast/previews";

/** The facts about a photo or video that can change without a new version. */
export interface PhotoFile {
  readonly parentId: number;
  readonly name: string;
  /** In ms since 1970, and negative before that year. */
  readonly modifiedAtMs: number;
  /** The result of `contentKeyOf`. */
  readonly contentKey: string;
}

/** See `holdfast.drive.v1.Photo`. */
interface PhotoTime {
  readonly timeMs: number;
  readonly isUtc: boolean;
  readonly isUndated?: boolean;
}

/** What the index keeps from the tags of a file. */
export interface PhotoTags {
  /** A date after this time was in the future when the file was read, and is therefore wrong. */
  readonly latestMs: number;
  readonly taken?: PhotoTime | undefined;
  readonly widthPx?: number | undefined;
  readonly heightPx?: number | undefined;
  readonly durationMs?: number | undefined;
  readonly camera?: string | undefined;
  readonly livePhotoId?: string | undefined;
}

const textLengthMax = 100;
const rawName = /\.(dng|cr2|cr3|nef|arw|orf|rw2|raf|pef|srw)$/i;
const stillName = /\.(jpe?g|hei[cf]|hif)$/i;
/** Matches "IMG-20240501-WA0001", "VID_20240501_120000", "20240501120000" and "Screenshot 2024-05-01 at 9.00.00 PM". */
const dateInName =
  /(?<!\d[a-f]*)((?:19|20)\d\d)([-_.]?)(\d\d)\2(\d\d)(?:\D{0,7}?(\d\d|\d(?=\.))([-_.:]?)(\d\d)\6(\d\d)(?!\d{4})(?:\s([AP])M)?|(?![\da-f]|_\d{10}))/;

/** Picks the tags for the index from a worker's answer. A hostile file can control that answer, so each is checked. */
export function photoTagsOf(answer: Readonly<Record<string, unknown>>, nowMs: number): PhotoTags {
  const amount = (value: unknown) =>
    typeof value === "number" && value >= 1 && value < 2 ** 32 ? Math.floor(value) : undefined;
  const text = (value: unknown) =>
    typeof value === "string" ? value.slice(0, textLengthMax).replace(/\p{C}/gu, "").trim() || undefined : undefined;
  const { takenAtMs, takenAtOffsetMinutes: offset, isTakenAtUtc } = answer;
  const offsetMs = typeof offset === "number" ? offset * minuteMs : 0;
  const timeMs = typeof takenAtMs === "number" ? Math.floor(takenAtMs + offsetMs) : Number.NaN;
  const latestMs = nowMs + 2 * dayMs;
  return {
    latestMs,
    taken: isFileTime(timeMs) && timeMs <= latestMs ? { timeMs, isUtc: isTakenAtUtc === true } : undefined,
    widthPx: amount(answer["widthPx"]),
    heightPx: amount(answer["heightPx"]),
    durationMs: amount(answer["durationMs"]),
    camera: text(answer["camera"]),
    livePhotoId: text(answer["livePhotoId"]),
  };
}

/** Returns when a photo was taken, according to its tags, or else its name, or else its modification time. */
export function timeOf(
  { name, modifiedAtMs }: Omit<PhotoFile, "contentKey">,
  { taken, latestMs }: PhotoTags,
): PhotoTime {
  if (taken !== undefined) return taken;
  const [, year, , month, day, hour, , minute, second, half] = dateInName.exec(name) ?? [];
  const hours = half === undefined ? Number(hour) : (Number(hour) % 12) + (half === "P" ? 12 : 0);
  const date = `${year}-${month}-${day}`;
  const named = parseTakenAt(`${date}T${String(hours).padStart(2, "0")}:${minute}:${second}`) ?? parseTakenAt(date);
  if (named === undefined || named.takenAtMs > latestMs) return { timeMs: modifiedAtMs, isUtc: true, isUndated: true };
  // Pixel phones name their files in UTC.
  return { timeMs: named.takenAtMs, isUtc: name.startsWith("PXL_") };
}

/** Returns what identical files have in common. A large file may have no hash, and is then known by size and name. */
export function contentKeyOf(file: { readonly sha256: Uint8Array; readonly sizeBytes: bigint; readonly name: string }) {
  return file.sha256.length > 0 ? Buffer.from(file.sha256).toString("base64") : `${file.sizeBytes}/${file.name}`;
}

/** Returns what a photo and its copies have in common. A file whose name gives it another date is not a copy. */
export function copyKeyOf({ contentKey }: PhotoFile, { timeMs, isUndated }: PhotoTime): string {
  return isUndated === true ? contentKey : `${timeMs}/${contentKey}`;
}

/** Whether a path is hidden, or belongs to a NAS. Such files are thumbnails, deleted photos or Apple's "._" files. */
export function isSystemPath(path: string): boolean {
  return /\/(\.|@eaDir\/|#recycle\/|@Recycle\/)/.test(path);
}

let monthFormats: readonly Intl.DateTimeFormat[] | undefined;

/** Returns the text by which a search finds a photo: its date, its camera, and its month in every language. */
export function captionOf(timeMs: number, { camera }: PhotoTags): string {
  monthFormats ??= languages.map((language) => new Intl.DateTimeFormat(language, { month: "long", timeZone: "UTC" }));
  const date = new Date(timeMs).toISOString().slice(0, 10);
  const months = new Set(monthFormats.map((format) => format.format(timeMs)));
  return [camera === undefined ? date : `${date} · ${camera}`, ...months].join("\f");
}

/** Returns what both halves of a pair have in common besides their folder, or undefined if the file cannot be one. */
export function pairKeyOf({ name }: PhotoFile, { livePhotoId, camera, taken }: PhotoTags): string | undefined {
  if (kindOf({ kind: "file", name }) === "video") return livePhotoId;
  // A move or a copy adds a number to only one half if only its name is taken.
  const stem = stemOf(name).replace(/ \(\d+\)$/, "");
  const shot =
    camera === undefined || taken === undefined ? undefined : `${stem}/${Math.floor(taken.timeMs / 1000)}/${camera}`;
  if (rawName.test(name)) return shot;
  return stillName.test(name) ? (livePhotoId ?? shot) : undefined;
}

/**
 * Forms pairs of a still image and its other half from files with the same folder and key. No file is in two pairs, so
 * deleting a copy never deletes a part of its original. Files with the same base name are paired first.
 */
export function pairsAmong<F extends { readonly name: string }>(files: readonly F[]): ReadonlyMap<F, F> {
  const pairs = new Map<F, F>();
  const others = new Set(files.filter(({ name }) => !stillName.test(name)));
  for (const needsSameStem of [true, false])
    for (const still of files.filter((file) => stillName.test(file.name) && !pairs.has(file))) {
      const other = [...others].find(({ name }) => !needsSameStem || stemOf(name) === stemOf(still.name));
      if (other === undefined) continue;
      pairs.set(still, other);
      others.delete(other);
    }
  return pairs;
}

function stemOf(name: string): string {
  return name.slice(0, name.lastIndexOf(".")).toLowerCase();
}

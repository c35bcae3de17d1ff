/**
 * Finds the JSON file ("sidecar") that describes a photo or video in an export of Google Takeout. Google does not
 * document the names. The rules are those that the importers of Immich and Ente have found in real exports.
 */
import { decodeUtf8, isFileTime, keptModifiedAtMs, kindOf, parseObject } from "@holdfast/base";

/** A sidecar has about 1 kB, so a JSON file above this size is something else. */
export const sidecarBytesMax = 128 * 1024;

/** Takeout cuts a sidecar's name to this length before it appends a number, such as "(1)", and ".json". */
const sidecarStemLengthMax = 46;
/** Takeout cuts the name of a photo to about this length, which can leave only the start of "-edited". */
const cutNameLengthMin = 50;
const sidecarSuffix = ".supplemental-metadata";
/** The video of an Android motion photo ends with ".MP", ".MV" or ".MP~2", or has no extension at all. */
const motionVideoName = /\.m[pv](~\d+)?$|^MVIMG_[^.]*$/i;
/** The words, in the language of the Google account, that mark an edited copy. It has no sidecar of its own. */
const editedWords = [
  ...["edited", "effects", "smile", "mix", "bearbeitet", "bewerkt", "edytowane", "modificato", "modifié"],
  ...["ha editado", "editado", "editada", "editat", "redigerad", "redigeret", "redigert", "muokattu", "upraveno"],
  ...["szerkesztett", "düzenlendi", "измененный", "編集済み", "수정됨", "已修改", "已编辑"],
];

/** Returns whether a file could be a sidecar, judging by its name. */
export function isJsonName(name: string): boolean {
  return name.toLowerCase().endsWith(".json");
}

/**
 * Returns the time at which a photo was taken (see `encodeFileTime`). Returns NaN if that time cannot be stored, and undefined
 * if the content is not a sidecar.
 */
export function takenAtMsIn(content: Uint8Array): number | undefined {
  const text = decodeUtf8(content);
  if (!text.includes('"photoTakenTime"')) return undefined;
  const sidecar: { readonly photoTakenTime?: { readonly timestamp?: unknown } | null } | undefined = parseObject(text);
  const timestamp = sidecar?.photoTakenTime?.timestamp;
  const seconds = typeof timestamp === "string" || typeof timestamp === "number" ? Number(timestamp) : NaN;
  // Google writes 0 if it does not know the date.
  if (!Number.isFinite(seconds) || seconds === 0) return undefined;
  return isFileTime(seconds * 1000) ? keptModifiedAtMs(seconds * 1000) : NaN;
}

/** A name without the number that Takeout gives to a duplicate, and that number, such as "(1)", or "". */
type Numbered = readonly [name: string, number: string];

/** The rank of images that never belong to a live photo, such as screenshots in PNG. */
const stillRank = 3;

/** The sidecars of one folder. */
export class SidecarIndex<Sidecar> {
  readonly #byName = new Map<string, Sidecar>();
  /** The sidecars by the stems of their photos. Each map is for one result of `rankOf`. */
  readonly #byStem = Array.from({ length: stillRank + 1 }, () => new Map<string, Sidecar>());

  /** Adds a JSON file. It replaces an earlier one that describes the same name. */
  add(jsonName: string, sidecar: Sidecar): void {
    const [, cut = "", number = ""] = /^(.*?)(\(\d+\))?\.json$/is.exec(jsonName) ?? [];
    this.addFor(withoutSidecarSuffix(cut), sidecar, number);
  }

  /** Adds the sidecar of the photo or video with this name. */
  addFor(name: string, sidecar: Sidecar, number = ""): void {
    this.#byName.set(`${name}/${number}`, sidecar);
    this.#byStem[rankOf(name)]?.set(`${stemOf(name)}/${number}`, sidecar);
  }

  /** Returns the sidecar of a photo or video, or of the photo that it belongs to. */
  find(fileName: string): Sidecar | undefined {
    const own = readingsOf(fileName);
    const originals = own.flatMap(([name, number]) => originalsOf(name, number));
    const isVideo = kindOf({ kind: "file", name: fileName }) === "video" || motionVideoName.test(fileName);
    // The video of a live photo has the name of the photo with another extension, and so can an edited copy.
    const related = isVideo ? [...own, ...originals] : originals;
    // Duplicates whose names were cut can share one sidecar.
    const cutDuplicates = own.flatMap(([name]): Numbered[] => (name.length > sidecarStemLengthMax ? [[name, ""]] : []));
    return (
      lookUp([this.#byName], [...own, ...originals], describedNamesOf) ??
      lookUp(isVideo ? this.#byStem.slice(0, stillRank) : this.#byStem, related, (name) => [stemOf(name), name]) ??
      lookUp([this.#byName], cutDuplicates, describedNamesOf)
    );
  }
}

/** Ranks a file as the origin of another file with the same stem. Lower is likelier. Its extension may have been cut. */
function rankOf(name: string): number {
  if (/\.h(e|ei|ei[cf])?$/i.test(name)) return 0;
  if (/\.j(p|pe|pe?g)?$/i.test(name)) return 1;
  return /\.pn?$/i.test(name) || kindOf({ kind: "file", name }) === "picture" ? stillRank : 2;
}

function lookUp<T>(
  indexes: readonly ReadonlyMap<string, T>[],
  names: readonly Numbered[],
  keysOf: (name: string) => string[],
) {
  for (const [name, number] of names)
    for (const key of keysOf(name))
      for (const index of indexes) {
        const found = index.get(`${key}/${number}`);
        if (found !== undefined) return found;
      }
  return undefined;
}

/** "IMG(1).JPG" is either the original name of a photo, or the second photo named "IMG.JPG". */
function readingsOf(name: string): readonly Numbered[] {
  const [, stem, number = "", extension = ""] = /^(.*)(\(\d+\))(\.[^.]*)$/s.exec(name) ?? [];
  const literal: Numbered = [name, ""];
  if (stem === undefined) return [literal];
  // If the number is cut off, the literal name would match the sidecar of the first photo.
  const numbered: Numbered = [stem + extension, number];
  return stem.length >= sidecarStemLengthMax ? [numbered, literal] : [literal, numbered];
}

/** Returns the possible names of the photo that an edited copy was created from. */
function originalsOf(name: string, number: string): readonly Numbered[] {
  const [, stem, word = "", extension = ""] = /^(.*)-([^-.]*)(\.[^.]*)$/s.exec(name) ?? [];
  const isEdited = (edited: string): boolean =>
    name.length >= cutNameLengthMin ? edited.startsWith(word.toLowerCase()) : edited === word.toLowerCase();
  if (stem === undefined || !editedWords.some(isEdited)) return [];
  return number === "" ? readingsOf(stem + extension) : [[stem + extension, number]];
}

/** Returns the forms in which a sidecar's name can contain a photo's name: whole, cut, or without its extension. */
function describedNamesOf(name: string): string[] {
  if (name.length <= sidecarStemLengthMax) return [name, stemOf(name)];
  const cut = [name.slice(0, sidecarStemLengthMax), Array.from(name).slice(0, sidecarStemLengthMax).join("")];
  return [name, ...cut.map(withoutSidecarSuffix), stemOf(name)];
}

/** Removes ".supplemental-metadata", or whatever is left of it in a name that was cut. */
function withoutSidecarSuffix(name: string): string {
  const dot = name.lastIndexOf(".");
  return dot > 0 && sidecarSuffix.startsWith(name.slice(dot)) ? name.slice(0, dot) : name;
}

function stemOf(name: string): string {
  const dot = name.lastIndexOf(".");
  return dot > 0 ? name.slice(0, dot) : name;
}

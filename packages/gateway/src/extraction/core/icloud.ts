/** Reads the dates in an export of iCloud Photos, which lists them in "Photo Details.csv", "Photo Details-1.csv" and so on. */
import { decodeUtf8, keptModifiedAtMs, mebibyte, normaliseName } from "@holdfast/base";

/** When each photo was taken (see `encodeFileTime`). The time is NaN if it is unreadable. */
export type PhotoList = readonly (readonly [name: string, takenAtMs: number])[];

/** A list is parsed without a pause. This is enough for about 25,000 photos. */
const listBytesMax = 4 * mebibyte;
/** The least that a row counts towards the memory budget. */
const rowBytes = 150;

/** Returns whether a name or a path is that of a list of photos. */
export function isPhotoListName(path: string): boolean {
  return /(^|\/)Photo Details[^/]*\.csv$/i.test(path);
}

/** Parses lists of photos until they have used up a memory budget. */
export class PhotoListParser {
  #leftBytes: number;

  constructor(budgetBytes: number) {
    this.#leftBytes = budgetBytes;
  }

  /** Returns whether a file is a list that may be passed to `parse`. */
  accepts(path: string, sizeBytes: number): boolean {
    return isPhotoListName(path) && sizeBytes <= Math.min(listBytesMax, this.#leftBytes);
  }

  /** Returns undefined if the columns are missing or the rows exceed the budget. */
  parse(content: Uint8Array): PhotoList | undefined {
    const rowsMax = Math.floor(Math.min(2 * listBytesMax, this.#leftBytes) / rowBytes);
    const [header = "", ...rows] = decodeUtf8(content)
      .trim()
      .split(/[\r\n]+/, rowsMax + 2);
    const [nameAt = -1, dateAt = -1] = ["imgName", "originalCreationDate"].map((name) => cellsOf(header).indexOf(name));
    if (nameAt < 0 || dateAt < 0 || rows.length > rowsMax) return undefined;
    this.#leftBytes -= Math.max(content.length, rows.length * rowBytes);
    return rows.map((row) => {
      const cells = cellsOf(row);
      return [normaliseName(cells[nameAt] ?? ""), parseDate(cells[dateAt] ?? "")];
    });
  }
}

/** Returns the date of each name in several lists. It is NaN if they give one name different dates. */
export function mergePhotoLists(lists: readonly PhotoList[]): ReadonlyMap<string, number> {
  const dates = new Map<string, number>();
  for (const list of lists)
    for (const [name, atMs] of list) dates.set(name, (dates.get(name) ?? atMs) === atMs ? atMs : NaN);
  return dates;
}

function cellsOf(row: string): readonly string[] {
  const cells = `,${row.slice(0, 2048)}`.matchAll(/,(?:"((?:[^"]|"")*)"|([^,]*))/g);
  return Array.from(cells, ([, quoted, plain = ""]) => quoted?.replaceAll('""', '"') ?? plain);
}

/** Parses a date such as "Friday October 06,2023 12:11 PM GMT". */
function parseDate(text: string): number {
  const parts = /^(?:\w+,? )?(\w+ \d\d?), ?(\d{4}) ([\d:]+)\s?([AP]M)? ([A-Z]{3}[-+\d:]*)$/.exec(text);
  return parts === null ? NaN : keptModifiedAtMs(Date.parse(parts.slice(1).join(" ")));
}

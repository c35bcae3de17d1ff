import { ByteWriter } from "@holdfast/base";
import type { EntryKind } from "@holdfast/proto/model/v1/model";
import { entryKind } from "./entries.ts";

const digitZero = 0x30;
const digitNine = 0x39;
const writer = new ByteWriter(1024);

/** The first byte of a child's sort key. The numbers are stored in keys, so they must not change. */
const kindByte = { folder: 0, file: 1 } as const;

/** The sort keys of folders come before this key, and those of files come after it. */
export const firstFileKey = Uint8Array.of(kindByte.file);

/**
 * Returns the sort key of a folder's child. Folders sort first, case and accents are ignored, and numbers are compared
 * by value ("file2" before "file10"). Names that differ only in case or accents are sorted by id. The host's locale
 * data is not used, because the order must stay the same on all masters forever.
 */
export function childSortKey(child: {
  readonly kind: EntryKind;
  readonly name: string;
  readonly entryId: number;
}): Uint8Array {
  writePrefix(child);
  writer.bigEndian(child.entryId, 8);
  return writer.take();
}

/** Returns the sort keys that a folder and a file with this name would have, without the trailing ids. */
export function childSortPrefixes(name: string): readonly Uint8Array[] {
  writePrefix({ kind: entryKind.folder, name });
  const ofFolder = writer.take();
  return [ofFolder, ofFolder.with(0, kindByte.file)];
}

function writePrefix({ kind, name }: { readonly kind: EntryKind; readonly name: string }): void {
  writer.restart();
  writer.byte(kind === entryKind.folder ? kindByte.folder : kindByte.file);
  writeName(name);
  writer.byte(0);
}

/** Returns the sort key of a name. The key contains no zero byte. */
export function nameSortKey(name: string): Uint8Array {
  writer.restart();
  writeName(name);
  return writer.take();
}

function writeName(name: string): void {
  for (const run of fold(name).match(/[0-9]+|[^0-9]+/g) ?? []) {
    const isNumber = run.charCodeAt(0) >= digitZero && run.charCodeAt(0) <= digitNine;
    if (isNumber) writeNumber(run);
    else writer.utf8(run);
  }
}

/**
 * Writes a number as the character "0", followed by its length and its significant digits. The "0" places numbers where
 * digits would sort among other characters, and the length makes shorter numbers sort before longer ones.
 */
function writeNumber(run: string): void {
  const digits = run.replace(/^0+/, "");
  writer.byte(digitZero);
  writer.byte(Math.min(digits.length + 1, 0xff));
  writer.utf8(digits);
}

/**
 * `fold` changes only characters below this code point, which covers Latin, Greek and Cyrillic. Unicode's tables no
 * longer change in this range, so the sort order stays stable.
 */
const foldedBelow = 0x0530;

/** Converts a name to lower case and removes its accents. */
export function fold(name: string): string {
  if (/^[ -~]*$/.test(name)) return name.toLowerCase();
  let folded = "";
  for (const symbol of name) {
    const point = symbol.codePointAt(0) ?? 0;
    if (point < 0x80) folded += symbol.toLowerCase();
    else if (point < foldedBelow)
      folded += symbol
        .normalize("NFD")
        .replace(/[\u0300-\u036f]/g, "")
        .toLowerCase();
    else folded += symbol;
  }
  return folded;
}

/** Sorts items by the text that `textOf` returns, ignoring case and accents. */
export function sortedByText<T>(items: readonly T[], textOf: (item: T) => string): T[] {
  return items
    .map((item) => ({ item, key: fold(textOf(item)) }))
    .sort((one, other) => (one.key < other.key ? -1 : Number(one.key > other.key)))
    .map(({ item }) => item);
}

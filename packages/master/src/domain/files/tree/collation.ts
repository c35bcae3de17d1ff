import { ByteWriter } from "@holdfast/base";
import { entryKind } from "./entries.ts";

const writer = new ByteWriter(1024);

/**
 * Sort key of a folder's child. Sorts folders first, ignores case and accents, and compares numbers by value ("file2"
 * before "file10"). Names that only differ in case or accents are sorted by id. It does not use the host's locale data,
 * because the order must be the same on all masters forever. Covers Latin, Greek and Cyrillic below U+0530, where
 * Unicode's tables don't change any more.
 */
export function childSortKey(child: {
  readonly kind: number;
  readonly name: string;
  readonly entryId: number;
}): Uint8Array {
  writePrefix(child);
  writer.bigEndian(child.entryId, 8);
  return writer.take();
}

/** The sort keys of a folder and of a file with this name, without their ids. */
export function childSortPrefixes(name: string): readonly Uint8Array[] {
  writePrefix({ kind: entryKind.folder, name });
  const ofFolder = writer.take();
  return [ofFolder, ofFolder.with(0, 1)];
}

function writePrefix({ kind, name }: { readonly kind: number; readonly name: string }): void {
  writer.restart();
  writer.byte(kind === entryKind.folder ? 0 : 1);
  writeName(name);
  writer.byte(0);
}

/** Sort key of a name. Contains no zero byte. */
export function nameSortKey(name: string): Uint8Array {
  writer.restart();
  writeName(name);
  return writer.take();
}

function writeName(name: string): void {
  for (const run of fold(name).match(/[0-9]+|[^0-9]+/g) ?? []) {
    const isNumber = run.charCodeAt(0) >= 0x30 && run.charCodeAt(0) <= 0x39;
    if (isNumber) writeNumber(run);
    else writer.utf8(run);
  }
}

/**
 * "0", then the number of digits without leading zeros, then these digits: sorts with the digits, and by value among
 * numbers.
 */
function writeNumber(run: string): void {
  const digits = run.replace(/^0+/, "");
  writer.byte(0x30);
  writer.byte(Math.min(digits.length + 1, 0xff));
  writer.utf8(digits);
}

const foldedBelow = 0x0530;

/** A name without case and accents. */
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

/** Items in the order of a text of theirs, whatever its case and accents. */
export function sortedByText<T>(items: readonly T[], textOf: (item: T) => string): T[] {
  return items
    .map((item) => ({ item, key: fold(textOf(item)) }))
    .sort((one, other) => (one.key < other.key ? -1 : Number(one.key > other.key)))
    .map(({ item }) => item);
}

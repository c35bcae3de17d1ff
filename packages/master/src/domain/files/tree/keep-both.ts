import { nameBytesMax, utf8Length } from "@holdfast/base";

/** This many numbers are tried in order before the search switches to doubling and bisection. */
const triedOneByOne = 64;
/** The search gives up when it finds that a number above this limit is taken. */
const numberMax = 2 ** 40;
/** If the text after the last dot is longer than this, it is treated as part of the name and not as an extension. */
const extensionBytesMax = 32;

/**
 * Finds a free name of the form "name (2).ext", "name (3).ext" and so on, or returns undefined if the search gives up.
 * In a folder with many copies, the search skips numbers to save lookups, so the result may not have the smallest free
 * number. Folders have no extension, so "v1.2" becomes "v1.2 (2)".
 */
export function keepBothName(
  name: string,
  options: { readonly isFolder: boolean; readonly isTaken: (name: string) => boolean },
): string | undefined {
  const { stem, extension } = split(name, options.isFolder);
  const isTaken = (number: number): boolean => options.isTaken(labelled(stem, extension, number));
  for (let number = 2; number < 2 + triedOneByOne; number++) {
    if (!isTaken(number)) return labelled(stem, extension, number);
  }
  let taken = 1 + triedOneByOne;
  let free = taken * 2;
  while (isTaken(free)) {
    if (free > numberMax) return undefined;
    taken = free;
    free *= 2;
  }
  while (free - taken > 1) {
    const middle = Math.floor((taken + free) / 2);
    if (isTaken(middle)) taken = middle;
    else free = middle;
  }
  return labelled(stem, extension, free);
}

/** Returns "name (label).ext", shortened if necessary. */
export function labelledName(name: string, label: string, { isFolder }: { readonly isFolder: boolean }): string {
  const { stem, extension } = split(name, isFolder);
  return labelled(stem, extension, label);
}

function split(name: string, isFolder: boolean): { readonly stem: string; readonly extension: string } {
  const dot = name.lastIndexOf(".");
  const extension = name.slice(dot);
  if (isFolder || dot <= 0 || utf8Length(extension) > extensionBytesMax) return { stem: name, extension: "" };
  return { stem: name.slice(0, dot), extension };
}

function labelled(stem: string, extension: string, label: number | string): string {
  const end = ` (${label})${extension}`;
  const symbols = Array.from(stem);
  while (utf8Length(symbols.join("")) + utf8Length(end) > nameBytesMax) symbols.pop();
  return (symbols.join("") + end).normalize("NFC");
}

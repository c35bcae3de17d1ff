import { labelledName } from "@holdfast/base";

/** This many numbers are tried in order before the search switches to doubling and bisection. */
const triedOneByOne = 64;
/** The search gives up when it finds that a number above this limit is taken. */
const numberMax = 2 ** 40;

/**
 * Finds a free name of the form "name (2).ext", "name (3).ext" and so on, or returns undefined if the search gives up.
 * In a folder with many copies, the search skips numbers to save lookups, so the result may not have the smallest free
 * number. Folders have no extension, so "v1.2" becomes "v1.2 (2)".
 */
export function keepBothName(
  name: string,
  options: { readonly isFolder: boolean; readonly isTaken: (name: string) => boolean },
): string | undefined {
  const isTaken = (number: number): boolean => options.isTaken(labelledName(name, number, options));
  for (let number = 2; number < 2 + triedOneByOne; number++) {
    if (!isTaken(number)) return labelledName(name, number, options);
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
  return labelledName(name, free, options);
}

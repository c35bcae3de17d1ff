/** Recognises numbers that are written in groups, such as telephone numbers, IBANs and dates. */
import type { Word } from "./words.ts";

/** A longer sequence of numbers is probably a row of a table. */
const groupsMax = 12;
/** Shorter numbers are not compared without their spaces, because they would match by chance. */
export const joinedLengthMin = 4;

const groupPattern = /^[a-z]{0,4}\d[a-z\d]*$/;
const separatorPattern = /^(?:[ \u00a0\u2009\u202f]?[)./\p{Pd}]?[ \u00a0\u2009\u202f]?\(?)$/u;

/** Returns whether a word in its search form can be a group of a number, as "0044" and "de89" can. */
export function isNumberGroup(form: string): boolean {
  return groupPattern.test(form);
}

/** Returns whether the word `next` continues the number that `last` belongs to. The words are adjacent in `text`. */
export function continuesNumber(text: string, last: Word, next: Word): boolean {
  // In some countries, the second group of an IBAN has only letters.
  const isGroup = isNumberGroup(next.form) || (/^[a-z]{2}\d\d$/.test(last.form) && /^[a-z]{4}$/.test(next.form));
  return isGroup && separatorPattern.test(text.slice(last.end, next.start));
}

/** Returns the groups of each number that has several groups. `words` are the words of `text`. */
export function groupedNumbers(text: string, words: readonly Word[]): Word[][] {
  const numbers: Word[][] = [];
  let groups: Word[] = [];
  for (const word of words) {
    const last = groups.at(-1);
    if (last !== undefined && continuesNumber(text, last, word)) {
      if (groups.push(word) === 2) numbers.push(groups);
    } else if (isNumberGroup(word.form)) groups = [word];
    else if (last !== undefined) groups = [];
  }
  return numbers.filter((one) => one.length <= groupsMax && joined(one).length >= joinedLengthMin);
}

/** Returns a number without its separators. */
export function joined(groups: readonly Word[]): string {
  return groups.map(({ form }) => form).join("");
}

/** Parses a search. Import this module on first use, because it loads the stemmers. */
import { compoundEnding, looseTermsMax, nameParts, typedTerms, type TypedTerm } from "@holdfast/base";
import { groupedNumbers, isNumberGroup, joined, joinedLengthMin } from "./numbers.ts";
import { looseness, type Pattern, type Term } from "./terms.ts";
import { germanInflectionsOf, inflectionsOf, withSpelledUmlauts, withUmlauts } from "./word-forms.ts";
import { wordsOf } from "./words.ts";

/** See `holdfast.master.v1.TermVariants`. */
export interface TermVariants {
  readonly forms: string[];
  readonly number: string;
}

/** The conditions that a file must meet to be found by a full-text search. */
export interface TextQuery {
  /** Each term must occur in the file's text, name or path, and at least one must occur in its text. */
  readonly terms: readonly Term[];
  /** The terms with wildcards, such as `*.pdf`, as a query for file names. It is empty if there are no such terms. */
  readonly nameText: string;
  /** The variants of every typed term, for the search in names. It is empty if the search is too long to be loose. */
  readonly variants: readonly TermVariants[];
}

/** The minimum length of a prefix in a search. A shorter prefix would match a large share of all words. */
const prefixLengthMin = 3;

/**
 * Parses a search. Terms such as `e-mail` and `東京` become phrases. Returns undefined if no term applies to file
 * contents.
 */
export function parseTextQuery(typed: string): TextQuery | undefined {
  const text = typed.normalize("NFC");
  const all = typedTerms(text);
  const isLoose = all.length <= looseTermsMax;
  const numbers = isLoose ? groupedNumbers(text, wordsOf(text)) : [];
  const terms = new Map<string, Term>();
  const wildcards: string[] = [];
  const variants = all.map((term, position): TermVariants => {
    const patterns = exactPatterns(term.text);
    if (patterns === undefined) wildcards.push(`"${term.text}"`);
    if (patterns === undefined || patterns.length === 0) return { forms: [], number: "" };
    const isPlain = isLoose && !term.isQuoted && !term.text.includes("*");
    const number = isPlain ? numberOf(term, numbers) : "";
    const others = isPlain ? otherForms(term.text) : [];
    if (isPlain) patterns.push(...loosePatterns(term.text, { others, number, isLast: position === all.length - 1 }));
    const key = JSON.stringify(patterns);
    if (!terms.has(key)) terms.set(key, { position, patterns });
    return { forms: others.map((words) => words.join(" ")), number };
  });
  if (terms.size === 0) return undefined;
  return { terms: [...terms.values()], nameText: wildcards.join(" "), variants: isLoose ? variants : [] };
}

function formsOf(text: string): string[] {
  return wordsOf(text).map(({ form }) => form);
}

/** Returns the patterns for a term as it was typed, or undefined if its wildcards apply only to names. */
function exactPatterns(text: string): Pattern[] | undefined {
  const words = formsOf(text);
  const last = words.at(-1) ?? "";
  const pattern = (kind: Pattern["kind"]): Pattern => ({ kind, words, looseness: looseness.exact });
  if (/^\*\p{L}+$/u.test(text) && words.length === 1 && last.length >= compoundEnding.lengthMin)
    return [pattern("words"), pattern("ending")];
  const isPrefix = text.endsWith("*") && last.length >= prefixLengthMin;
  // A trailing question mark is punctuation, not a wildcard.
  if (/\*|\?./.test(isPrefix ? text.slice(0, -1) : text)) return undefined;
  return words.length === 0 ? [] : [pattern(isPrefix ? "prefix" : "words")];
}

/** Returns the whole number that a term is or is a group of, without separators, or "" if there is none. */
function numberOf({ text, start }: TypedTerm, numbers: ReturnType<typeof groupedNumbers>): string {
  const words = wordsOf(text);
  const isPartOf = (groups: typeof words) =>
    words.every((word) => groups.some((group) => group.start === start + word.start));
  const number = joined(numbers.find(isPartOf) ?? (words.length === 1 ? words : []));
  return number.length >= joinedLengthMin && isNumberGroup(number) ? number : "";
}

/** Returns a term's words as they were typed, followed by their other umlaut spellings. */
function spellingsOf(text: string): string[][] {
  const words = formsOf(text);
  return distinct([words, formsOf(withSpelledUmlauts(text)), words.map(withUmlauts)]);
}

/** Returns a term's other spellings and inflections, and its parts if it is a joined name such as `FreshFlower`. */
function otherForms(text: string): string[][] {
  const spellings = spellingsOf(text);
  // In a term such as `e-mails`, only the last word is inflected.
  const inflections = spellings.flatMap((words) => inflectionsOf(words.at(-1) ?? "").map((one) => words.with(-1, one)));
  return distinct([...spellings, ...inflections, formsOf(nameParts(text).join(" "))]).slice(1);
}

function loosePatterns(
  text: string,
  { others, number, isLast }: { others: readonly string[][]; number: string; isLast: boolean },
): Pattern[] {
  const spellings = spellingsOf(text);
  const [typed = []] = spellings;
  const last = typed.at(-1) ?? "";
  // The last term may be unfinished. An earlier one can be the first part of a compound.
  const isPrefix = isLast ? last.length >= prefixLengthMin : isPart([last]);
  // Each ending costs a lookup, and compounds are mostly German.
  const endings = isPart(typed) ? spellings.flat().flatMap((word) => [word, ...germanInflectionsOf(word)]) : [];
  const numbers = number === "" ? [] : [[number]];
  const joinedNumbers = numbers.filter(() => number !== last);
  const of = (kind: Pattern["kind"], level: number, phrases: readonly string[][]) =>
    phrases.map((words): Pattern => ({ kind, words, looseness: level }));
  return [
    ...of("words", looseness.otherForm, [...others, ...joinedNumbers]),
    ...of("number", looseness.otherForm, numbers),
    ...of("prefix", looseness.part, [...(isPrefix ? spellings : []), ...joinedNumbers]),
    ...of("ending", looseness.part, endings.map((word) => [word]).filter(isPart)),
  ];
}

/** Returns whether these words are a single word that could be a part of a compound. */
function isPart([word = "", ...rest]: readonly string[]): boolean {
  return rest.length === 0 && word.length >= compoundEnding.lengthMin && /^\p{L}+$/u.test(word);
}

function distinct(phrases: readonly string[][]): string[][] {
  return [...new Map(phrases.map((words) => [words.join(" "), words])).values()];
}

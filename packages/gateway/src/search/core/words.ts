/**
 * Splits text of any script into words. SQLite's own tokenizers drop the vowels of Indian scripts and treat a Japanese
 * sentence as one word. After a change here, raise `recipe` in `node/index-folder.ts`.
 */
import { searchForm } from "@holdfast/base";

/** A word in its search form, with its position in the text. The position is measured in UTF-16 code units. */
export interface Word {
  readonly form: string;
  readonly start: number;
  readonly end: number;
}

/** A part of a text. */
export interface Passage extends Pick<Word, "start" | "end"> {
  /**
   * The normalised passage. Each word's search form is a substring of it, which allows a quick test for possible
   * matches.
   */
  readonly letters: string;
}

/**
 * Matches a letter of a script that has no spaces between words. Each such letter is indexed as a word. Korean is
 * included because it attaches particles to its words.
 */
const unspaced = String.raw`[[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Hangul}\p{sc=Thai}\p{sc=Lao}\p{sc=Khmer}\p{sc=Myanmar}\u30fc\uff70]&&[\p{L}\p{Nl}\p{No}]]`;
const spaced = String.raw`[[\p{L}\p{N}]--${unspaced}]`;
/** Soft hyphens and joiners don't end a word. */
const restOfWord = String.raw`[${spaced}\p{M}\u00ad\u200c\u200d\u2060]*`;
/** Matches one letter of an unspaced script with its marks, or a whole word of any other script. */
const wordPattern = new RegExp(String.raw`${unspaced}[\p{M}\uff9e\uff9f]*|${spaced}${restOfWord}`, "gv");
/** Matches up to 100 characters, then the remainder of the current word, and then any separators after that word. */
const passagePattern = new RegExp(String.raw`.{1,100}${restOfWord}[^\p{L}\p{N}]*`, "gsv");
/**
 * Matches Hebrew and Arabic vowel marks, the Arabic tatweel, variation selectors, and every character that is not part
 * of a word.
 */
const ignored = /[\u0591-\u05c7\u064b-\u065f\u0670]|\u0640|\p{Variation_Selector}|[^\p{L}\p{N}\p{M}]/gu;
/** Persian and Urdu keyboards have their own letters kaf and yeh, and texts mix them with the Arabic letters. */
const arabicLetters: Readonly<Record<string, string>> = { "\u06a9": "\u0643", "\u06cc": "\u064a", "\u0649": "\u064a" };
/** Matches the variant letters in `arabicLetters`, and digits other than 0 to 9. */
const otherSpelling = /[\u06a9\u06cc\u0649]|[\p{Nd}--[0-9]]/gv;
/** Longer words are truncated to this length before they are compared. */
const wordLengthMax = 64;

/** Normalises a text: removes case, accents, optional vowel marks and separators, and converts all digits to 0 to 9. */
function folded(text: string): string {
  if (/^[a-z\d]*$/i.test(text)) return text.toLowerCase();
  const usual = (character: string) => arabicLetters[character] ?? String(valueOfDigit(character));
  return searchForm(text).replace(ignored, "").replace(otherSpelling, usual).normalize("NFC");
}

/**
 * Returns a digit's value. Unicode encodes each script's digits consecutively from 0 to 9. Some of these ranges are
 * adjacent, so the count of preceding digits is taken modulo 10.
 */
function valueOfDigit(digit: string): number {
  const code = digit.codePointAt(0) ?? 0;
  let before = 0;
  while (/\p{Nd}/u.test(String.fromCodePoint(code - before - 1))) before++;
  return before % 10;
}

/** Splits an NFC-normalised text into words. */
export function wordsOf(text: string): Word[] {
  const words: Word[] = [];
  const forms = new Map<string, string>();
  for (let word = wordFrom(text, 0, forms); word !== undefined; word = wordFrom(text, word.end, forms))
    words.push(word);
  return words;
}

/**
 * Returns the first word at or after `offset`, which must not be inside a word. `forms` is a cache that maps a word as
 * it is written to its search form. Pass the same map for all calls on one text.
 */
export function wordFrom(text: string, offset: number, forms: Map<string, string>): Word | undefined {
  wordPattern.lastIndex = offset;
  for (let found = wordPattern.exec(text); found !== null; found = wordPattern.exec(text)) {
    const { 0: typed, index: start } = found;
    const cached = forms.get(typed);
    const form = cached ?? folded(typed).slice(0, wordLengthMax).toWellFormed();
    if (cached === undefined) forms.set(typed, form);
    if (form !== "") return { form, start, end: start + typed.length };
  }
  return undefined;
}

/** Splits an NFC text into short passages at word boundaries. This is many times cheaper than `wordsOf`. */
export function* passagesOf(text: string): Generator<Passage, undefined> {
  for (const { 0: typed, index: start } of text.matchAll(passagePattern)) {
    const letters = /^\p{ASCII}*$/u.test(typed) ? typed.toLowerCase() : folded(typed);
    yield { start, end: start + typed.length, letters };
  }
}

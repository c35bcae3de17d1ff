/** Compares the words of a search with the text of a comment, ignoring case and accents. */
import { compoundEnding, crc32OfSmall, encodeUtf8, typedTerms } from "@holdfast/base";
import type { ExcerptPart } from "@holdfast/proto/master/v1/entries";
import type { LooseSearch } from "@holdfast/proto/master/v1/search";
import type { PlainOf } from "@holdfast/proto/plain";
import { fold } from "../../tree/entries/collation.ts";

/** The size of a search filter. Stored filters depend on it, and on `filterOfWords`. */
export const searchFilterBytes = 32;
/** An excerpt starts up to `beforeLength` characters before the first match, and has about `length` characters. */
const excerpt = { beforeLength: 60, length: 200 } as const;

const wordPattern = /[\p{L}\p{N}\p{M}]+/gu;
/** These scripts put no spaces between words, so a search may match in the middle of a run of letters. */
const unspacedScript = /[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Thai}\p{sc=Lao}\p{sc=Khmer}\p{sc=Myanmar}]/u;

/** A word of a search. */
interface WantedWord {
  readonly typed: string;
  readonly isQuoted: boolean;
  /** Whether the word is in a script without spaces. */
  readonly isUnspaced: boolean;
  /** The typed word, its inflections and its other spellings. */
  readonly forms: readonly string[];
  /** For each form, the bits that are set in the search filter of a comment with that form. */
  readonly filters: readonly Uint8Array[];
}

/** A parsed search. A comment matches if it contains every word and every quoted phrase. */
export interface CommentQuery {
  readonly words: readonly WantedWord[];
  readonly phrases: readonly string[];
}

function wordsOf(text: string): readonly string[] {
  return (text.match(wordPattern) ?? []).map(fold).filter((word) => word !== "");
}

/** Returns a Bloom filter with one bit for each run of three characters in a word. */
function filterOfWords(words: readonly string[]): Uint8Array {
  const filter = new Uint8Array(searchFilterBytes);
  for (const word of new Set(words))
    for (let start = 0; start + 3 <= word.length; start++) {
      const bit = crc32OfSmall(encodeUtf8(word.slice(start, start + 3))) % (8 * searchFilterBytes);
      filter[bit >> 3] = (filter[bit >> 3] ?? 0) | (1 << (bit & 7));
    }
  return filter;
}

/** Returns the filter that is stored with a comment, and that lets a search skip the comment without reading it. */
export function searchFilterOf(text: string): Uint8Array {
  return filterOfWords(wordsOf(text));
}

/** Parses a search. A pattern such as `*.pdf` is skipped, because it applies to the file's name. */
export function parseCommentQuery(text: string, loose: LooseSearch | undefined): CommentQuery {
  const terms = typedTerms(text.normalize("NFC"))
    .map((term, position) => ({ ...term, others: loose?.terms[position]?.forms ?? [] }))
    .filter((term) => /^\*\p{L}+$/u.test(term.text) || !/\*[^*]|\?./.test(term.text));
  const words = terms.flatMap(({ text, isQuoted, others }) =>
    wordsOf(text).map((typed, _, all) => {
      const forms = [typed, ...(all.length === 1 ? others : [])];
      const filters = forms.map((form) => filterOfWords([form]));
      return { typed, isQuoted, isUnspaced: unspacedScript.test(typed), forms, filters };
    }),
  );
  const phrases = terms.filter(({ isQuoted }) => isQuoted).map((term) => wordsOf(term.text).join(" "));
  return { words, phrases };
}

function isMatch(word: string, { typed, isQuoted, isUnspaced, forms }: WantedWord): boolean {
  if (forms.includes(word) || (isUnspaced && word.includes(typed))) return true;
  const tail = word.slice(compoundEnding.headLengthMin);
  const isEnding = (form: string) => form.length >= compoundEnding.lengthMin && tail.endsWith(form);
  return !isQuoted && (word.startsWith(typed) || forms.some(isEnding));
}

/** Returns the part of a comment around its first matching word, or undefined if the comment does not match. */
export function excerptOf(text: string, query: CommentQuery): readonly PlainOf<ExcerptPart>[] | undefined {
  const words = wordsOf(text);
  if (!query.words.every((wanted) => words.some((word) => isMatch(word, wanted)))) return undefined;
  const joined = words.join(" ");
  if (!query.phrases.every((phrase) => joined.includes(phrase))) return undefined;
  const line = text.replaceAll(/\s+/g, " ");
  const all = Array.from(line.matchAll(wordPattern), ({ 0: word, index }) => ({ word, index }));
  const isWanted = (word: string) => query.words.some((wanted) => isMatch(word, wanted));
  const matches = all.filter(({ word }) => isWanted(fold(word)));
  const earliest = (matches[0]?.index ?? 0) - excerpt.beforeLength;
  const start = earliest <= 0 ? 0 : (all.find(({ index }) => index >= earliest)?.index ?? 0);
  const end = all.find(({ index }) => index >= start + excerpt.length)?.index ?? line.length;
  const parts = [];
  let position = start;
  for (const { word, index } of matches.filter((match) => match.index < end)) {
    parts.push({ text: line.slice(position, index), isMatch: false }, { text: word, isMatch: true });
    position = index + word.length;
  }
  return [...parts, { text: line.slice(position, end), isMatch: false }].filter((part) => part.text !== "");
}

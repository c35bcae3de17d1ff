import { searchTerms } from "@holdfast/base";
import { wordsOf } from "./words.ts";

/** A sequence of words that must appear consecutively, in their normalised search form. */
export interface Phrase {
  readonly words: readonly string[];
  /** Whether the last word also matches longer words that begin with it. */
  readonly isPrefix: boolean;
}

/** The conditions that a file must meet to be found by a full-text search. */
export interface TextQuery {
  /** The text must contain all of these phrases. */
  readonly phrases: readonly Phrase[];
  /** The terms with wildcards, such as `*.pdf`, as a query for file names. It is empty if there are no such terms. */
  readonly nameText: string;
}

/** The minimum length of a prefix in a search. A shorter prefix would match a large share of all words. */
const prefixLengthMin = 3;

/**
 * Parses a search. Terms such as `e-mail` and `東京` become phrases. Returns undefined if no term applies to file
 * contents.
 */
export function parseTextQuery(text: string): TextQuery | undefined {
  const phrases = new Map<string, Phrase>();
  const patterns: string[] = [];
  for (const term of searchTerms(text.normalize("NFC"))) {
    const words = wordsOf(term).map(({ form }) => form);
    const isPrefix = term.endsWith("*") && (words.at(-1)?.length ?? 0) >= prefixLengthMin;
    // A trailing question mark is punctuation, not a wildcard.
    if (/\*|\?./.test(isPrefix ? term.slice(0, -1) : term)) patterns.push(`"${term}"`);
    else if (words.length > 0) phrases.set(`${words.join(" ")} ${isPrefix}`, { words, isPrefix });
  }
  return phrases.size === 0 ? undefined : { phrases: [...phrases.values()], nameText: patterns.join(" ") };
}

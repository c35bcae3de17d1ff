import { searchTerms } from "@holdfast/base";
import { wordsOf } from "./words.ts";

/** Words in their search form that must follow each other. */
export interface Phrase {
  readonly words: readonly string[];
  /** The last one may be the beginning of a word. */
  readonly isPrefix: boolean;
}

/** What a file must have to be found by its text. */
export interface TextQuery {
  /** All must be in the text. */
  readonly phrases: readonly Phrase[];
  /** The terms with wildcards, such as `*.pdf`, as a search by name; empty if there are none. */
  readonly nameText: string;
}

/** A shorter prefix would stand for a large part of all words. */
const prefixLengthMin = 3;

/** Reads what was typed. `e-mail` and `東京` are phrases, too. Undefined if it has no word for the text of files. */
export function parseTextQuery(text: string): TextQuery | undefined {
  const phrases = new Map<string, Phrase>();
  const patterns: string[] = [];
  for (const term of searchTerms(text.normalize("NFC"))) {
    const words = wordsOf(term).map(({ form }) => form);
    const isPrefix = term.endsWith("*") && (words.at(-1)?.length ?? 0) >= prefixLengthMin;
    // A question mark at the end is that of a sentence.
    if (/\*|\?./.test(isPrefix ? term.slice(0, -1) : term)) patterns.push(`"${term}"`);
    else if (words.length > 0) phrases.set(`${words.join(" ")} ${isPrefix}`, { words, isPrefix });
  }
  return phrases.size === 0 ? undefined : { phrases: [...phrases.values()], nameText: patterns.join(" ") };
}

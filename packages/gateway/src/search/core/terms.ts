/** The terms of a full-text search, which the gateway sends to the index. */

/** How far a match is from what the user typed. A lower value ranks higher. */
export const looseness = {
  exact: 0,
  /** An inflection or another spelling of the whole word or number. */
  otherForm: 1,
  /** The beginning of a word, or the last part of a compound. */
  part: 2,
} as const;

/** One way in which a text can contain a term. */
export interface Pattern {
  /**
   * - `words`: the text has the words consecutively.
   * - `prefix`: likewise, but the last word may continue.
   * - `ending`: a compound ends with the only word.
   * - `number`: consecutive groups of a number begin with the only word, if their separators are removed.
   */
  readonly kind: "words" | "prefix" | "ending" | "number";
  /** The words in their search form. */
  readonly words: readonly string[];
  readonly looseness: number;
}

/** A typed word or phrase. A text contains the term if it matches any of the patterns. */
export interface Term {
  /** The term's position in the result of `typedTerms`. */
  readonly position: number;
  readonly patterns: readonly Pattern[];
}

/** Returns the terms with only those patterns that are at most as loose as given. */
export function limitedTo(terms: readonly Term[], loosenessMax: number): Term[] {
  return terms.map((term) => ({ ...term, patterns: term.patterns.filter((one) => one.looseness <= loosenessMax) }));
}

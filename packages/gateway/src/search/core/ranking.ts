/**
 * What the index stores of a text, and how it is asked. A file's score depends on nothing but its own text and the query.
 * FTS5's `bm25()` would also count the owner's other files, and so tell a guest about them by the order of hits (ADR 69).
 *
 * Beside its words, a text gets a token such as `§3budget` for each word that it repeats. The digit is the word's weight:
 * the logarithm of its count, which is corrected for the text's length as in BM25. A score is the sum of these digits.
 */
import type { Phrase } from "./query.ts";
import { wordsOf } from "./words.ts";

const weights = [1, 2, 3, 4, 5, 6, 7, 8, 9];
/** BM25's b, and what stands for the mean length of all texts. */
const [lengthShare, usualWords] = [0.75, 500];
/** Further words of a query must match, but don't count for the score. */
const rankedWordsMax = 6;

/** No score is higher. */
export const scoreMax = rankedWordsMax * weights.length;

/** A file that the index proposes. */
export interface Hit {
  readonly entryId: number;
  readonly versionId: number;
  readonly score: number;
}

/** A place in the order of hits. */
export type Rank = Pick<Hit, "score" | "entryId">;

/** Sorts by score, then what was created last first. */
export function bestFirst(one: Rank, other: Rank): number {
  return other.score - one.score || other.entryId - one.entryId;
}

/** The tokens of a text in NFC, with spaces between them, for FTS5's tokenizer `ascii`. */
export function tokensOf(text: string): string {
  const words = wordsOf(text);
  const counts = new Map<string, number>();
  for (const { form } of words) counts.set(form, (counts.get(form) ?? 0) + 1);
  const length = 1 - lengthShare + (lengthShare * words.length) / usualWords;
  const weightOf = (count: number) => Math.min(weights.length, Math.ceil(1.5 * Math.log2(1 + count / length)));
  const weighted = [...counts].filter(([, count]) => count > 1).map(([form, count]) => `§${weightOf(count)}${form}`);
  return [...words.map(({ form }) => form), ...weighted].join(" ");
}

/** The FTS5 query for texts that have all phrases. Words have no quotes in them. */
export function matchOf(phrases: readonly Phrase[]): string {
  return phrases.map(({ words, isPrefix }) => `"${words.join(" ")}"${isPrefix ? "*" : ""}`).join(" ");
}

/** For each word that counts, FTS5 queries by rising weight. A text gets the highest weight whose query it matches. */
export function weightQueriesOf(phrases: readonly Phrase[]): { readonly match: string; readonly weight: number }[][] {
  return phrases
    .flatMap(({ words, isPrefix }) =>
      words.map((word, at) => ({ word, isPrefix: isPrefix && at === words.length - 1 })),
    )
    .slice(0, rankedWordsMax)
    .map(({ word, isPrefix }) =>
      weights.map((weight) => ({ weight, match: matchOf([{ words: [`§${weight}${word}`], isPrefix }]) })),
    );
}

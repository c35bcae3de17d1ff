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

/** The ids of the texts that match an FTS5 query. */
export interface Matcher {
  /** By rising id. */
  all(match: string): readonly number[];
  /** The highest ids below one, falling. */
  last(match: string, belowId: number, limit: number): readonly number[];
}

/** Which hits are wanted: the best that have all phrases, after a place in the order of `bestFirst`. */
export interface HitsRequest {
  readonly phrases: readonly Phrase[];
  readonly after: Rank;
  readonly limit: number;
}

/** The wanted hits, in the order of `bestFirst`. */
export function bestRanks(matcher: Matcher, request: HitsRequest): Rank[] {
  const words = request.phrases.flatMap(({ words, isPrefix }) =>
    words.map((word, at) => ({ words: [word], isPrefix: isPrefix && at === words.length - 1 })),
  );
  const [only] = words;
  if (words.length === 1 && only?.isPrefix === false) return bestOfWord(matcher, only, request);
  return bestOfAll(matcher, words.slice(0, rankedWordsMax), request);
}

/** For one word the index has the hits of each score in order, so the work does not grow with the number of texts. */
function bestOfWord(matcher: Matcher, word: Phrase, { after, limit }: HitsRequest): Rank[] {
  let ranks: Rank[] = [];
  for (let score = Math.min(after.score, weights.length); score >= 0 && ranks.length < limit; score--) {
    const match =
      score > 0
        ? weightMatchOf(word, score)
        : [matchOf([word]), ...weights.map((weight) => weightMatchOf(word, weight))].join(" NOT ");
    const belowId = score === after.score ? after.entryId : Number.MAX_SAFE_INTEGER;
    ranks = ranks.concat(matcher.last(match, belowId, limit - ranks.length).map((entryId) => ({ entryId, score })));
  }
  return ranks;
}

/** Scores every text that matches. Of the words with a prefix, the one with the highest weight counts. */
function bestOfAll(matcher: Matcher, words: readonly Phrase[], { phrases, after, limit }: HitsRequest): Rank[] {
  const entryIds = matcher.all(matchOf(phrases));
  if (entryIds.length === 0) return [];
  const weightsByWord = words.map((word) => weightsOf(matcher, word, entryIds));
  const ranksByScore = Array.from({ length: scoreMax + 1 }, (): Rank[] => []);
  for (let at = entryIds.length - 1; at >= 0; at--) {
    const rank = { entryId: entryIds[at] ?? 0, score: weightsByWord.reduce((sum, one) => sum + (one[at] ?? 0), 0) };
    const equals = ranksByScore[rank.score] ?? [];
    if (equals.length < limit && bestFirst(after, rank) < 0) equals.push(rank);
  }
  return ranksByScore.reverse().flat().slice(0, limit);
}

/** A word's weight in each of these texts, whose ids rise. */
function weightsOf(matcher: Matcher, word: Phrase, entryIds: readonly number[]): Uint8Array {
  const found = new Uint8Array(entryIds.length);
  for (const weight of weights) {
    let at = 0;
    for (const entryId of matcher.all(weightMatchOf(word, weight))) {
      while ((entryIds[at] ?? Infinity) < entryId) at++;
      if (entryIds[at] === entryId) found[at] = weight;
    }
  }
  return found;
}

function weightMatchOf({ words: [word], isPrefix }: Phrase, weight: number): string {
  return matchOf([{ words: [`§${weight}${word}`], isPrefix }]);
}

/**
 * Turns texts into index tokens, and ranks the hits of a query. A file's score depends only on its own text and the
 * query. FTS5's `bm25()` also considers the owner's other files, so the order of hits would leak information about them
 * to a collaborator (ADR 69).
 *
 * Besides its words, a text gets a token such as `§3budget` for each word that it repeats. The digit is the word's
 * weight: the logarithm of its count, corrected for the text's length as in BM25. A score is the sum of these digits.
 */
import type { Phrase } from "./query.ts";
import { wordsOf } from "./words.ts";

const weights = [1, 2, 3, 4, 5, 6, 7, 8, 9];
/** How strongly a text's length reduces the weights of its words: the parameter b of BM25. */
const lengthShare = 0.75;
/** This constant replaces BM25's mean text length, which would depend on other files. */
const usualWords = 500;
/** Only this many words of a query count towards the score. Any additional words must still match. */
const rankedWordsMax = 6;

/** The highest possible score. */
export const scoreMax = rankedWordsMax * weights.length;

/** A file that matches according to the index. The masters have not yet checked that the caller may see it. */
export interface Hit {
  readonly entryId: number;
  readonly versionId: number;
  readonly score: number;
}

/** A position in the sorted list of hits. */
export type Rank = Pick<Hit, "score" | "entryId">;

/** Compares by descending score, and then puts the newest file first. */
export function bestFirst(one: Rank, other: Rank): number {
  return other.score - one.score || other.entryId - one.entryId;
}

/** Converts an NFC text to space-separated tokens for the FTS5 tokenizer `ascii`. */
export function tokensOf(text: string): string {
  const words = wordsOf(text);
  const counts = new Map<string, number>();
  for (const { form } of words) counts.set(form, (counts.get(form) ?? 0) + 1);
  const length = 1 - lengthShare + (lengthShare * words.length) / usualWords;
  const weightOf = (count: number) => Math.min(weights.length, Math.ceil(1.5 * Math.log2(1 + count / length)));
  const weighted = [...counts].filter(([, count]) => count > 1).map(([form, count]) => `§${weightOf(count)}${form}`);
  return [...words.map(({ form }) => form), ...weighted].join(" ");
}

/** Returns the FTS5 query for texts that contain all phrases. Words never contain quotes, so they need no escaping. */
export function matchOf(phrases: readonly Phrase[]): string {
  return phrases.map(({ words, isPrefix }) => `"${words.join(" ")}"${isPrefix ? "*" : ""}`).join(" ");
}

/** Finds the ids of the texts that match an FTS5 query. */
export interface Matcher {
  /** Returns all matching ids in ascending order. */
  all(match: string): readonly number[];
  /** Returns the highest matching ids below `belowId`, in descending order. */
  last(match: string, belowId: number, limit: number): readonly number[];
}

/** A request for the best hits that contain all phrases and come after a position in the order of `bestFirst`. */
export interface HitsRequest {
  readonly phrases: readonly Phrase[];
  readonly after: Rank;
  readonly limit: number;
}

/** Returns the requested hits in the order of `bestFirst`. */
export function bestRanks(matcher: Matcher, request: HitsRequest): Rank[] {
  const words = request.phrases.flatMap(({ words, isPrefix }) =>
    words.map((word, at) => ({ words: [word], isPrefix: isPrefix && at === words.length - 1 })),
  );
  const [only] = words;
  if (words.length === 1 && only?.isPrefix === false) return bestOfWord(matcher, only, request);
  return bestOfAll(matcher, words.slice(0, rankedWordsMax), request);
}

/**
 * Ranks the hits for a single word. The index returns the hits for each score in order, so the cost does not grow with
 * the number of texts.
 */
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

/** Scores every matching text. If a prefix matches several words in a text, only the highest weight is used. */
function bestOfAll(matcher: Matcher, words: readonly Phrase[], { phrases, after, limit }: HitsRequest): Rank[] {
  const entryIds = matcher.all(matchOf(phrases));
  if (entryIds.length === 0) return [];
  const weightsByWord = words.map((word) => weightsOf(matcher, word, entryIds));
  const ranksByScore = Array.from({ length: scoreMax + 1 }, (): Rank[] => []);
  for (let at = entryIds.length - 1; at >= 0; at--) {
    const rank = { entryId: entryIds[at] ?? 0, score: weightsByWord.reduce((sum, one) => sum + (one[at] ?? 0), 0) };
    const sameScore = ranksByScore[rank.score] ?? [];
    if (sameScore.length < limit && bestFirst(after, rank) < 0) sameScore.push(rank);
  }
  return ranksByScore.reverse().flat().slice(0, limit);
}

/** Returns a word's weight in each of these texts. `entryIds` must be in ascending order. */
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

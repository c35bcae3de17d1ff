import { compoundEnding } from "@holdfast/base";
import { continuesNumber, isNumberGroup } from "./numbers.ts";
import type { Pattern, Term } from "./terms.ts";
import { isCompound } from "./tokens.ts";
import { passagesOf, wordFrom, type Word } from "./words.ts";

/** See `holdfast.master.v1.ExcerptPart`. */
export interface ExcerptPart {
  readonly text: string;
  readonly isMatch: boolean;
}

interface Match extends Pick<Word, "start" | "end"> {
  readonly term: Term;
}

const excerptLength = 200;
/**
 * The length of the text that is shown before the first match. It is short so that the match is visible on a phone's
 * screen.
 */
const leadLength = 24;
/** A later match is included in the excerpt if it ends within this many characters of the start of the first match. */
const nearLength = excerptLength - leadLength;
/**
 * After the first match, the search continues for this many characters, in case a later excerpt contains more of the
 * terms.
 */
const laterLengthMax = 30_000;

/**
 * Returns the part of an NFC text that contains the most search terms. The excerpt is a single line, with "…"
 * wherever text was omitted, and is empty if no term occurs. A form feed separates pieces of text that are not
 * adjacent in the file, so an excerpt never spans a form feed.
 */
export function excerptOf(text: string, terms: readonly Term[]): ExcerptPart[] {
  let best: readonly Match[] = [];
  let triedLengthMax = Infinity;
  /**
   * The matches that could begin an excerpt, but have not been evaluated yet because more matches may follow nearby.
   */
  const open: Match[] = [];
  for (const { matches, end } of matchesByPassage(text, terms)) {
    open.push(...matches);
    while (open[0] !== undefined) {
      const [first] = open;
      const areNearMatchesKnown = Math.min(first.start + nearLength, text.length) <= end;
      if (!areNearMatchesKnown) break;
      const near = nearTo(first, text, open);
      if (termCount(near) > termCount(best)) best = near;
      if (termCount(best) === terms.length) return partsOf(text, best);
      triedLengthMax = Math.min(triedLengthMax, end + laterLengthMax);
      open.shift();
    }
    if (end > triedLengthMax) break;
  }
  return partsOf(text, best);
}

/** Returns the matches that fit into the excerpt which begins with `first`. */
function nearTo(first: Match, text: string, matches: readonly Match[]): Match[] {
  const pieceEnd = first.end + `${text.slice(first.end, first.end + nearLength)}\f`.indexOf("\f");
  return matches.filter((match) => match === first || match.end <= Math.min(pieceEnd, first.start + nearLength));
}

function termCount(matches: readonly Match[]): number {
  return new Set(matches.map(({ term }) => term)).size;
}

/**
 * Yields the matches that begin in each passage, in order. A passage is split into words only if it may contain a
 * match.
 */
function* matchesByPassage(text: string, terms: readonly Term[]): Generator<{ matches: Match[]; end: number }> {
  const forms = new Map<string, string>();
  const wordAt = (offset: number) => wordFrom(text, offset, forms);
  const patterns = terms.flatMap((term) => term.patterns.map((pattern) => ({ term, pattern })));
  const passages = passagesOf(text);
  for (let next = passages.next().value; next !== undefined;) {
    const { start, end, letters } = next;
    next = passages.next().value;
    const isAhead = (word: string) => letters.includes(word) || next?.letters.includes(word) === true;
    const possible = patterns.filter(
      ({
        pattern: {
          kind,
          words: [first = "", second = ""],
        },
      }) =>
        kind === "number"
          ? letters.includes(first.charAt(0)) && /\d/.test(letters)
          : letters.includes(first) && isAhead(second),
    );
    const matches: Match[] = [];
    for (let word = possible[0] && wordAt(start); word !== undefined && word.start < end; word = wordAt(word.end))
      for (const { term, pattern } of possible) {
        const last =
          pattern.kind === "number" ? lastGroupOf(text, pattern, word, wordAt) : lastWordOf(pattern, word, wordAt);
        if (last !== undefined) matches.push({ term, start: word.start, end: last.end });
      }
    yield { matches, end };
  }
}

type WordAt = (offset: number) => Word | undefined;

/** Returns the group in which the pattern's number ends if that number begins at `first`, and otherwise undefined. */
function lastGroupOf(text: string, { words: [number = ""] }: Pattern, first: Word, wordAt: WordAt) {
  if (!number.startsWith(first.form) || !isNumberGroup(first.form)) return undefined;
  let [last, digits] = [first, first.form];
  while (digits.length < number.length && number.startsWith(digits)) {
    const next = wordAt(last.end);
    if (next === undefined || !continuesNumber(text, last, next)) return undefined;
    [last, digits] = [next, digits + next.form];
  }
  return digits.startsWith(number) ? last : undefined;
}

/** Returns the last word of the pattern if it occurs in the text starting at `first`, and otherwise undefined. */
function lastWordOf({ kind, words }: Pattern, first: Word, wordAt: WordAt) {
  let word: Word | undefined = first;
  for (let at = 0; at < words.length - 1; at++) {
    if (word === undefined || word.form !== words[at]) return undefined;
    word = wordAt(word.end);
  }
  const last = words.at(-1) ?? "";
  const form = word?.form ?? "";
  if (kind === "ending")
    return form.slice(compoundEnding.headLengthMin).endsWith(last) && isCompound(form) ? word : undefined;
  return (kind === "prefix" ? form.startsWith(last) : form === last) ? word : undefined;
}

/** Cuts the text around the matches into highlighted and plain parts, at word boundaries where possible. */
function partsOf(text: string, matches: readonly Match[]): ExcerptPart[] {
  const [first] = matches;
  if (first === undefined) return [];
  const parts: ExcerptPart[] = [];
  const pieceStart = text.lastIndexOf("\f", first.start) + 1;
  const from = Math.max(pieceStart, first.start - leadLength);
  const lead = text.slice(from, first.start);
  parts.push({ text: (from === pieceStart ? lead : `…${lead.replace(/^\S*\s+/, "")}`).trimStart(), isMatch: false });
  let at = first.start;
  for (const { start, end } of matches) {
    if (end <= at) continue;
    parts.push({ text: text.slice(at, start), isMatch: false });
    parts.push({ text: text.slice(Math.max(at, start), end), isMatch: true });
    at = end;
  }
  const [rest = ""] = text.slice(at, from + excerptLength).split("\f");
  const isCut = at + rest.length < text.length && text[at + rest.length] !== "\f";
  parts.push({ text: isCut ? `${rest.replace(/\s+\S{0,24}$/, "")}…` : rest.trimEnd(), isMatch: false });
  return parts.map((part) => ({ ...part, text: printable(part.text) })).filter((part) => part.text !== "");
}

/** Removes control characters, text direction marks, soft hyphens and lone surrogates, and collapses white space. */
function printable(text: string): string {
  return text.replace(/[\p{Cs}\p{Bidi_Control}\u00ad]/gu, "").replace(/[\s\p{Cc}]+/gu, " ");
}

import type { Phrase } from "./query.ts";
import { folded, wordsOf, type Word } from "./words.ts";

/** See `holdfast.master.v1.ExcerptPart`. */
export interface ExcerptPart {
  readonly text: string;
  readonly isMatch: boolean;
}

interface Match extends Pick<Word, "start" | "end"> {
  readonly phrase: Phrase;
}

const excerptLength = 200;
/** Little, so that a phone shows the first match. */
const leadLength = 24;
/** A text is cut into words only in those passages that may have a match. They overlap. */
const [passageLength, overlapLength] = [1500, 500];
/** After the first match, so many more passages are tried for one that has more of the phrases. */
const laterPassagesMax = 20;

/**
 * The place of a text in NFC that has most of the phrases, on one line, with "…" where it is cut. Empty if it has none.
 * A form feed separates pieces that don't follow each other in the file; an excerpt stays within one.
 */
export function excerptOf(text: string, phrases: readonly Phrase[]): ExcerptPart[] {
  let best: readonly Match[] = [];
  for (let start = 0, later = 0; start < text.length && later < laterPassagesMax; start += passageLength) {
    const matches = matchesIn(text, start, phrases);
    for (const [position, first] of matches.entries()) {
      const pieceEnd =
        first.end +
        text
          .slice(first.end, first.end + excerptLength)
          .concat("\f")
          .indexOf("\f");
      const near = matches
        .slice(position, position + excerptLength)
        .filter((match) => isNear(first, match) && match.end <= pieceEnd);
      if (phraseCount(near) > phraseCount(best)) best = near;
      if (phraseCount(best) === phrases.length) return partsOf(text, best);
    }
    if (best.length > 0) later++;
  }
  return partsOf(text, best);
}

function isNear(first: Match, match: Match): boolean {
  return match === first || match.end <= first.start + excerptLength - leadLength;
}

function phraseCount(matches: readonly Match[]): number {
  return new Set(matches.map(({ phrase }) => phrase)).size;
}

/** The matches in the passage that begins at an offset, in order. */
function matchesIn(text: string, offset: number, phrases: readonly Phrase[]): Match[] {
  // One character more tells whether the first word is cut.
  const from = Math.max(0, offset - 1);
  const passage = text.slice(from, offset + passageLength + overlapLength);
  const letters = folded(passage);
  const possible = phrases.filter(({ words }) => words.every((word) => letters.includes(word)));
  if (possible.length === 0) return [];
  const isLast = from + passage.length === text.length;
  const isWhole = ({ start, end }: Word) => from + start >= offset && (isLast || end < passage.length);
  const words = wordsOf(passage).filter(isWhole);
  return possible
    .flatMap((phrase) => occurrences(words, phrase))
    .map((match) => ({ ...match, start: from + match.start, end: from + match.end }))
    .sort((one, other) => one.start - other.start);
}

function occurrences(words: readonly Word[], phrase: Phrase): Match[] {
  const lastAt = phrase.words.length - 1;
  return words.flatMap(({ start }, position) => {
    const fits = phrase.words.every((wanted, at) => {
      const form = words[position + at]?.form;
      return phrase.isPrefix && at === lastAt ? form?.startsWith(wanted) : form === wanted;
    });
    return fits ? { phrase, start, end: words[position + lastAt]?.end ?? start } : [];
  });
}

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

/** Without what would steer a terminal or turn the text around it, and without halves of characters. */
function printable(text: string): string {
  return text.replace(/[\p{Cs}\p{Bidi_Control}\u00ad]/gu, "").replace(/[\s\p{Cc}]+/gu, " ");
}

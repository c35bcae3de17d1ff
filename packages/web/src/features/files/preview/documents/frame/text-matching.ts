/**
 * Finds typed text in the text of a page. Case, accents, ligatures, dashes and line breaks make no difference, because
 * a PDF stores text as it was typeset, and not as it was written.
 */

/** What separates a character from the previous one. A hyphen at the end of a line counts as a hyphen. */
const separators = { none: 0, hyphen: 1, space: 2 } as const;

/** A text in the form in which it is compared. The arrays have one item for each code unit of `letters`. */
export interface FoldedText {
  /** The text in lower case, without accents, hyphens or white space. */
  readonly letters: string;
  readonly separatorsBefore: Uint8Array;
  /** The offsets of the original characters. They do not count line feeds, which a rendered page does not contain. */
  readonly starts: Uint32Array;
  readonly ends: Uint32Array;
}

/** Latin, Hebrew and Arabic marks, and invisible formatting characters. */
const marks = /[\p{Cf}\u0300-\u036f]|[\u0591-\u05bd]|[\u064b-\u0652]/gu;
/** TeX writes an accent as a separate character before its letter. */
const detachedAccent = /^[¨´`ˆ˜¸ˇ˘˙˚]$/;
const hyphen = /^[-\u00ad\u2010\u2011]$/;
/** People type a hyphen for a dash or a minus sign. These characters count as a space, which matches a hyphen. */
const dash = /^[\p{Pd}\u2212]$/u;
const plainForms: Readonly<Record<string, string>> = {
  ...Object.fromEntries(Array.from("‘’‚‛‹›ʻʼ′", (quote) => [quote, "'"])),
  ...Object.fromEntries(Array.from("“”„‟«»", (quote) => [quote, '"'])),
  "⁄": "/",
  æ: "ae",
  œ: "oe",
  ø: "o",
  ł: "l",
  đ: "d",
};
/** A letter or digit of a script that breaks lines only between words. */
const spacedLetter =
  /(?![\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Hangul}\p{sc=Thai}\p{sc=Lao}\p{sc=Khmer}\p{sc=Myanmar}])[\p{L}\p{N}]/u;

const forms = new Map<string, string>();

function formOf(character: string): string {
  const known = forms.get(character);
  if (known !== undefined) return known;
  // The conversion to upper case turns "ß" into "SS".
  const lower = character.normalize("NFKD").toUpperCase().toLowerCase().replace(marks, "");
  const form = lower.replace(/[^]/g, (letter) => plainForms[letter] ?? letter);
  forms.set(character, form);
  return form;
}

/** Prepares a page's text, or the text to find, for `matchesIn`. Lines must end with a line feed. */
export function foldText(text: string): FoldedText {
  const [before, starts, ends]: [number[], number[], number[]] = [[], [], []];
  let [letters, offset] = ["", 0];
  let separator: number = separators.none;
  for (const character of text) {
    const start = offset;
    if (character !== "\n") offset += character.length;
    if (hyphen.test(character) || detachedAccent.test(character)) separator ||= separators.hyphen;
    else if (character.trim() === "" || dash.test(character)) separator ||= separators.space;
    else
      for (const unit of formOf(character).split("")) {
        letters += unit;
        before.push(separator);
        starts.push(start);
        ends.push(offset);
        separator = separators.none;
      }
  }
  return {
    letters,
    separatorsBefore: Uint8Array.from(before),
    starts: Uint32Array.from(starts),
    ends: Uint32Array.from(ends),
  };
}

/** A range of the original text. The end is exclusive. */
export interface TextMatch {
  readonly start: number;
  readonly end: number;
}

/** Returns the places where `wanted` occurs in `text`, in order and without overlaps. */
export function matchesIn(text: FoldedText, wanted: FoldedText): TextMatch[] {
  const matches: TextMatch[] = [];
  const { length } = wanted.letters;
  if (length === 0) return matches;
  for (let at = text.letters.indexOf(wanted.letters); at >= 0; at = text.letters.indexOf(wanted.letters, at + 1)) {
    const [start = 0, end = 0] = [text.starts[at], text.ends[at + length - 1]];
    if (start >= (matches.at(-1)?.end ?? 0) && hasSameWords(text, at, wanted)) matches.push({ start, end });
  }
  return matches;
}

/** Whether both texts have spaces between the same letters, so that "heart" is not found in "the art". */
function hasSameWords(text: FoldedText, at: number, { letters, separatorsBefore }: FoldedText): boolean {
  return separatorsBefore.every((separator, index) => {
    const pair = [separator, text.separatorsBefore[at + index]];
    if (index === 0 || !pair.includes(separators.space) || !pair.includes(separators.none)) return true;
    return !spacedLetter.test(letters.charAt(index - 1)) || !spacedLetter.test(letters.charAt(index));
  });
}

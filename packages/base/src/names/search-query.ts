/** Replacements for letters that Unicode normalisation does not decompose. */
const plainLetters: Readonly<Record<string, string>> = {
  ß: "ss",
  æ: "ae",
  œ: "oe",
  ø: "o",
  ł: "l",
  đ: "d",
  ı: "i",
  ς: "σ",
};
const specialLetter = new RegExp(`[${Object.keys(plainLetters).join("")}]`, "g");

/**
 * Converts text to the form in which it is searched: lower case, without accents, and with one space for each run of
 * spaces, dashes and underscores. Combining marks that form a different letter, as in Devanagari, are kept.
 */
export function searchForm(text: string): string {
  if (/^[ -~]*$/.test(text)) return text.toLowerCase().replace(/[ _-]+/g, " ");
  return text
    .normalize("NFKD")
    .toLowerCase()
    .replace(/[\u0300-\u036f]/g, "")
    .replace(specialLetter, (letter) => plainLetters[letter] ?? letter)
    .replace(/[‘’]/g, "'")
    .replace(/[\s_\p{Pd}]+/gu, " ");
}

type NameTest = (name: string, spacedName: () => string) => boolean;

/** A parsed search. All of its strings have been converted by `searchForm`. */
export interface SearchQuery {
  /** The substrings that a name must contain, longest first. The list is empty if nothing was typed. */
  readonly words: readonly string[];
  /** For each word that may contain a typo, the two halves of that word. One typo leaves at least one half intact. */
  readonly halves: readonly (readonly string[])[];
  /**
   * Whether a name that contains all `words` also matches the terms with wildcards or possible typos. `spacedName`
   * returns the name with a space between its `nameParts`.
   */
  fits(name: string, spacedName?: () => string): boolean;
}

/** Matches a word, or a quoted phrase whose closing quote may not have been typed yet. */
const termPattern = /["“”„«»]([^"“”„«»]*)["“”„«»]?|\S+/g;

const letter = String.raw`[\p{L}\p{N}]`;

/** A search with more terms than this finds only exact matches, which limits its cost. */
export const looseTermsMax = 12;

/** The minimum lengths of the last part of a compound, and of the letters before that part. */
export const compoundEnding = { lengthMin: 4, headLengthMin: 3 } as const;

/** A word or a phrase of a search as it was typed, without the quotes. */
export interface TypedTerm {
  readonly text: string;
  readonly isQuoted: boolean;
  /** The term's position in the search text. */
  readonly start: number;
}

/** Splits a search into its words and phrases. */
export function typedTerms(text: string): readonly TypedTerm[] {
  return [...text.matchAll(termPattern)].map(({ 0: word, 1: phrase, index: start }) => ({
    text: phrase ?? word,
    isQuoted: phrase !== undefined,
    start,
  }));
}

/** Matches the places where words are joined without a separator: at a capital letter, and before and after digits. */
const joinPattern = /(?<=\p{Ll})(?=\p{Lu})|(?<=\p{Lu})(?=\p{Lu}\p{Ll}{2})|(?<=\p{L})(?=\p{N})|(?<=\p{N})(?=\p{L})/u;

/** Splits a joined name, so that `FreshFlower2.jpg` becomes `Fresh`, `Flower` and `2.jpg`. */
export function nameParts(name: string): readonly string[] {
  return name.split(joinPattern);
}

/**
 * Parses words, quoted phrases and the wildcards `*` and `?`. With `allowsTypos`, each term that has 4 to 32 characters
 * and no wildcards may contain one typo.
 */
export function parseSearch(text: string, { allowsTypos = false } = {}): SearchQuery {
  const terms = typedTerms(text)
    .map((term) => searchForm(term.text))
    .filter((term) => term !== "");
  const fuzzyTerms = terms.filter((term) => allowsTypos && /^[^*?]{4,32}$/u.test(term));
  // A term that may contain a typo adds "", which every name contains, so that `words` is not empty.
  const words = new Set(terms.flatMap((term) => (fuzzyTerms.includes(term) ? "" : term.split(/[*?]/))));
  const patterns: NameTest[] = [
    ...terms.filter((term) => /[*?]/.test(term)).map(wildcardTest),
    ...fuzzyTerms.map(typoTest),
  ];
  return {
    words: [...words].sort((left, right) => right.length - left.length),
    halves: fuzzyTerms.map(halvesOf),
    fits: (name, spacedName = () => name) => patterns.every((fits) => fits(name, spacedName)),
  };
}

/**
 * Splits a term into the parts before and after its middle character. The middle character is omitted, so that swapping
 * two adjacent characters never changes both parts.
 */
function halvesOf(term: string): readonly string[] {
  const symbols = Array.from(term);
  const middle = Math.floor(symbols.length / 2);
  return [symbols.slice(0, middle).join(""), symbols.slice(middle + 1).join("")];
}

/**
 * Returns a function that tests whether any word or part of a name begins with the term. One character may be wrong, extra,
 * missing or swapped with the next.
 */
function typoTest(term: string): NameTest {
  const symbols = Array.from(term, escaped);
  const variants = symbols.flatMap((symbol, at) => [
    symbols.with(at, ".?"),
    symbols.with(at, `.${symbol}`),
    symbols.toSpliced(at, 2, symbols[at + 1] ?? "", symbol),
  ]);
  const source = variants.map((variant) => variant.join("")).join("|");
  const [anywhere, atWord] = [new RegExp(source, "u"), new RegExp(`(?<!${letter})(?:${source})`, "u")];
  const halves = halvesOf(term);
  return (name, spacedName) =>
    halves.some((half) => name.includes(half)) &&
    (name.includes(term) || (anywhere.test(name) && (atWord.test(name) || atWord.test(spacedName()))));
}

function escaped(text: string): string {
  return text.replace(/[$()+.[\\\]^{|}]/g, "\\$&");
}

/**
 * Returns a function that matches names against a term with wildcards. A match must start and end at word boundaries.
 * If the term has an extension, the match must end where the name ends. The pieces between the asterisks are searched
 * for one by one, because a single regular expression with many wildcards could backtrack for a very long time.
 */
function wildcardTest(term: string): (name: string) => boolean {
  const sources = term.split("*").map((piece) => escaped(piece).replaceAll("?", "."));
  const pieces = sources.map((source, position) => {
    const start = position === 0 && !term.startsWith(".") ? `(?<!${letter})` : "";
    const end = term.includes(".") ? "$" : `(?!${letter})`;
    return new RegExp(start + source + (position === sources.length - 1 ? end : ""), "gu");
  });
  return (name) => {
    // A name can contain a literal "*" or "?".
    if (name.includes(term)) return true;
    let position = 0;
    for (const piece of pieces) {
      piece.lastIndex = position;
      if (!piece.test(name)) return false;
      position = piece.lastIndex;
    }
    return true;
  };
}

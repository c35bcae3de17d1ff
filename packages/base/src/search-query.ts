/** Letters that Unicode does not take apart. */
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
 * A text without case and accents, with one space for each run of spaces, dashes and underscores. Marks that make another
 * letter, as in Devanagari, stay.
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

/** What somebody searches for. All texts are in their search form. */
export interface SearchQuery {
  /** Texts that a name must contain, the longest first. None if nothing was typed. */
  readonly words: readonly string[];
  /** For each word that may have a typo, two parts of it. A name contains at least one of the two. */
  readonly halves: readonly (readonly string[])[];
  /** Whether a name that contains all words also fits the wildcards, and the words that may have a typo. */
  fits(name: string): boolean;
}

/** A phrase in quotes, of which the last may not be typed yet, or a word. */
const termPattern = /["“”„«»]([^"“”„«»]*)["“”„«»]?|\S+/g;

const letter = String.raw`[\p{L}\p{N}]`;

/** The words and the phrases of a search as they were typed, without quotes. */
export function searchTerms(text: string): readonly string[] {
  return [...text.matchAll(termPattern)].map(([word, phrase]) => phrase ?? word);
}

/**
 * Reads words, phrases in quotes, and words with the wildcards `*` and `?`. With `allowsTypos`, those of 4 to 32 characters
 * without wildcards may have one typo each.
 */
export function parseSearch(text: string, { allowsTypos = false } = {}): SearchQuery {
  const terms = searchTerms(text)
    .map(searchForm)
    .filter((term) => term !== "");
  const near = terms.filter((term) => allowsTypos && /^[^*?]{4,32}$/u.test(term));
  const words = new Set(terms.flatMap((term) => (near.includes(term) ? "" : term.split(/[*?]/))));
  const patterns = [...terms.filter((term) => /[*?]/.test(term)).map(wildcardTest), ...near.map(typoTest)];
  return {
    words: [...words].sort((left, right) => right.length - left.length),
    halves: near.map(halvesOf),
    fits: (name) => patterns.every((fits) => fits(name)),
  };
}

/** Without the character in the middle, so that two swapped ones never spoil both. */
function halvesOf(term: string): readonly string[] {
  const symbols = Array.from(term);
  const middle = Math.floor(symbols.length / 2);
  return [symbols.slice(0, middle).join(""), symbols.slice(middle + 1).join("")];
}

/** A word of the name begins with the term, but for one character that is wrong, extra, missing or swapped with the next. */
function typoTest(term: string): (name: string) => boolean {
  const symbols = Array.from(term, escaped);
  const variants = symbols.flatMap((symbol, at) => [
    symbols.with(at, ".?"),
    symbols.with(at, `.${symbol}`),
    symbols.toSpliced(at, 2, symbols[at + 1] ?? "", symbol),
  ]);
  const pattern = new RegExp(`(?<!${letter})(?:${variants.map((variant) => variant.join("")).join("|")})`, "u");
  const halves = halvesOf(term);
  return (name) => halves.some((half) => name.includes(half)) && (name.includes(term) || pattern.test(name));
}

function escaped(text: string): string {
  return text.replace(/[$()+.[\\\]^{|}]/g, "\\$&");
}

/**
 * A pattern begins and ends with a word of the name. If it names an extension, it ends with the name. Its pieces are
 * searched one after the other, because one expression with many stars could take very long.
 */
function wildcardTest(term: string): (name: string) => boolean {
  const sources = term.split("*").map((piece) => escaped(piece).replaceAll("?", "."));
  const pieces = sources.map((source, position) => {
    const start = position === 0 && !term.startsWith(".") ? `(?<!${letter})` : "";
    const end = term.includes(".") ? "$" : `(?!${letter})`;
    return new RegExp(start + source + (position === sources.length - 1 ? end : ""), "gu");
  });
  return (name) => {
    let position = 0;
    const isFound = (piece: RegExp): boolean => {
      piece.lastIndex = position;
      const isMatch = piece.test(name);
      position = piece.lastIndex;
      return isMatch;
    };
    // Names can contain these signs themselves.
    return name.includes(term) || pieces.every(isFound);
  };
}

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

/** A parsed search. All of its strings have been converted by `searchForm`. */
export interface SearchQuery {
  /** The substrings that a name must contain, longest first. The list is empty if nothing was typed. */
  readonly words: readonly string[];
  /** For each word that may contain a typo, the two halves of that word. One typo leaves at least one half intact. */
  readonly halves: readonly (readonly string[])[];
  /** Whether a name that contains all `words` also matches the terms with wildcards or possible typos. */
  fits(name: string): boolean;
}

/** Matches a word, or a quoted phrase whose closing quote may not have been typed yet. */
const termPattern = /["“”„«»]([^"“”„«»]*)["“”„«»]?|\S+/g;

const letter = String.raw`[\p{L}\p{N}]`;

/** Splits a search into its words and phrases as they were typed, without the quotes. */
export function searchTerms(text: string): readonly string[] {
  return [...text.matchAll(termPattern)].map(([word, phrase]) => phrase ?? word);
}

/**
 * Parses words, quoted phrases and the wildcards `*` and `?`. With `allowsTypos`, each term that has 4 to 32 characters
 * and no wildcards may contain one typo.
 */
export function parseSearch(text: string, { allowsTypos = false } = {}): SearchQuery {
  const terms = searchTerms(text)
    .map(searchForm)
    .filter((term) => term !== "");
  const fuzzyTerms = terms.filter((term) => allowsTypos && /^[^*?]{4,32}$/u.test(term));
  // A term that may contain a typo adds "", which every name contains, so that `words` is not empty.
  const words = new Set(terms.flatMap((term) => (fuzzyTerms.includes(term) ? "" : term.split(/[*?]/))));
  const patterns = [...terms.filter((term) => /[*?]/.test(term)).map(wildcardTest), ...fuzzyTerms.map(typoTest)];
  return {
    words: [...words].sort((left, right) => right.length - left.length),
    halves: fuzzyTerms.map(halvesOf),
    fits: (name) => patterns.every((fits) => fits(name)),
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
 * Returns a function that tests whether any word in a name begins with the term. One character may be wrong, extra,
 * missing or swapped with the next.
 */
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

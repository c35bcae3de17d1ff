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
  /** Whether a name that contains all words also fits the wildcards. */
  fits(name: string): boolean;
}

/** A phrase in quotes, of which the last may not be typed yet, or a word. */
const termPattern = /["“”„«»]([^"“”„«»]*)["“”„«»]?|\S+/g;

/** Reads words, phrases in quotes, and words with the wildcards `*` and `?`. */
export function parseSearch(text: string): SearchQuery {
  const terms = [...text.matchAll(termPattern)]
    .map(([word, phrase]) => searchForm(phrase ?? word))
    .filter((term) => term !== "");
  const words = new Set(terms.flatMap((term) => term.split(/[*?]/)));
  const patterns = terms.filter((term) => /[*?]/.test(term)).map((term) => wildcardTest(term));
  return {
    words: [...words].sort((left, right) => right.length - left.length),
    fits: (name) => patterns.every((fits) => fits(name)),
  };
}

/**
 * A pattern begins and ends with a word of the name. If it names an extension, it ends with the name. Its pieces are
 * searched one after the other, because one expression with many stars could take very long.
 */
function wildcardTest(term: string): (name: string) => boolean {
  const letter = String.raw`[\p{L}\p{N}]`;
  const sources = term.split("*").map((piece) => piece.replace(/[$()+.[\\\]^{|}]/g, "\\$&").replaceAll("?", "."));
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

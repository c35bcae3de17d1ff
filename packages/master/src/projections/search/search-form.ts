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

/** A text without case and accents. Marks that make another letter, as in Devanagari, stay. */
export function searchForm(text: string): string {
  if (/^[ -~]*$/.test(text)) return text.toLowerCase();
  return text
    .normalize("NFKD")
    .toLowerCase()
    .replace(/[\u0300-\u036f]/g, "")
    .replace(specialLetter, (letter) => plainLetters[letter] ?? letter);
}

/** The words that a name must contain, in their search form, the longest first. */
export function searchWords(text: string): readonly string[] {
  const words = new Set(searchForm(text).match(/\S+/g));
  return [...words].sort((left, right) => right.length - left.length);
}

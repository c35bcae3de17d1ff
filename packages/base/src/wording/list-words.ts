/** Lists words as in a sentence: "a", "a and b", "a, b and c". */
export function listWords(words: readonly string[]): string {
  return words.length < 2 ? words.join("") : `${words.slice(0, -1).join(", ")} and ${words.at(-1) ?? ""}`;
}

/** Lists words like `listWords`, but shortens a long list: "a, b, c and 97 more". */
export function listFewWords(words: readonly string[]): string {
  return listWords(words.length <= 4 ? words : [...words.slice(0, 3), `${words.length - 3} more`]);
}

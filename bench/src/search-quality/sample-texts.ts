import type { CorpusFile } from "./corpus.ts";

/** The manuals that supply the words, grouped by language. */
const sources = [
  /\/(policy|developers-reference|fhs-3\.0|constitution)\.txt$/,
  /^\/debian-reference\/.*\.de\.txt$|\/debian-faq\.de\.txt$/,
  /^\/debian-reference\/.*\.es\.txt$|\/(maint-guide\.es|latex2e-es)\.txt$/,
];

/**
 * Draws passages from real manuals, so that words, prefixes and inflections have their natural frequencies. The same
 * seed gives the same passages.
 */
export class SampleTexts {
  readonly #languages: readonly (readonly string[])[];
  #state: number;
  #words: readonly string[] = [];

  constructor(files: readonly CorpusFile[], seed: number) {
    this.#state = seed;
    this.#languages = sources.map((source) =>
      files
        .filter((file) => source.test(file.path))
        .flatMap((file) => new TextDecoder().decode(file.content).match(/[\p{L}\p{N}]+/gu) ?? []),
    );
    this.changeLanguage();
  }

  /** Returns a whole number from 0 to `limit` - 1. */
  below(limit: number): number {
    this.#state = (Math.imul(this.#state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((this.#state / 2 ** 32) * limit);
  }

  changeLanguage(): void {
    this.#words = this.#languages[this.below(this.#languages.length)] ?? [];
  }

  /** Returns consecutive words. */
  passage(wordCount: number): string {
    const start = this.below(this.#words.length - wordCount);
    return this.#words.slice(start, start + wordCount).join(" ");
  }

  /** Returns a word of at least this many letters. Frequent words are drawn more often. */
  word(lengthMin = 4): string {
    for (;;) {
      const word = this.passage(1);
      if (word.length >= lengthMin && word.length <= 40 && /^\p{L}+$/u.test(word)) return word;
    }
  }

  /** Returns a document of 300 words and a telephone number. */
  document(): string {
    this.changeLanguage();
    const number = `0${100 + this.below(900)} ${100 + this.below(900)} ${1000 + this.below(9000)}`;
    return [...Array.from({ length: 20 }, () => this.passage(15)), number].join(".\n");
  }
}

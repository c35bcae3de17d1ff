/** A shorter phrase would too often be part of a name by chance. */
const phraseLengthMin = 7;

/** A string literal in TypeScript, or a part of a template between its substitutions. */
const literalPattern = /"((?:[^"\\\n]|\\.)*)"|'((?:[^'\\\n]|\\.)*)'|[`}]((?:[^`$\\\n}]|\\.|\$(?!\{))*)(?=`|\$\{)/g;

/**
 * Returns the fixed parts of the messages that a source file can produce. The result may also contain other text from
 * that file, which is harmless because the source is public.
 */
export function phrasesIn(source: string): string[] {
  return [...source.matchAll(literalPattern)].flatMap(([, double, single, template]) =>
    // Translatable messages have placeholders such as {name}.
    (double ?? single ?? template ?? "").replace(/\\(["'`\\])/g, "$1").split(/\{\w*\}?|\}|\\n/),
  );
}

/** The phrases that may appear in a support bundle. */
export class Vocabulary {
  /** Groups the phrases by their first characters, with the longest phrase first. */
  readonly #byStart: ReadonlyMap<string, readonly string[]>;

  /** Single words are ignored, because files and people often have such names. */
  constructor(phrases: Iterable<string>) {
    const usable = [...new Set(phrases)].filter(({ length }) => length >= phraseLengthMin).filter(isPhrase);
    const longestFirst = usable.toSorted((left, right) => right.length - left.length);
    this.#byStart = Map.groupBy(longestFirst, (phrase) => phrase.slice(0, phraseLengthMin));
  }

  /** Returns the longest phrase that starts at `position`, unless it would begin or end inside a word. */
  phraseAt(text: string, position: number): string | undefined {
    if (isInsideWord(text, position)) return undefined;
    return this.#byStart
      .get(text.slice(position, position + phraseLengthMin))
      ?.find((phrase) => text.startsWith(phrase, position) && !isInsideWord(text, position + phrase.length));
  }
}

function isPhrase(text: string): boolean {
  return text.includes(" ") && /[a-z]{2}/i.test(text);
}

function isInsideWord(text: string, position: number): boolean {
  return position > 0 && /^[\p{L}\p{N}]{2}$/u.test(text.slice(position - 1, position + 1));
}

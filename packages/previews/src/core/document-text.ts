/** A part of a document that people know by its title or number. */
export interface TextSection {
  readonly kind: "body" | "page" | "sheet" | "slide" | "chapter" | "notes" | "attachment";
  /** The name of a sheet or attachment, or the number of a page or slide. It is empty for other sections. */
  readonly title: string;
  /** Paragraphs are separated by an empty line, and the cells of a row by a tab. */
  readonly text: string;
}

/** The text of a document, in reading order. */
export interface DocumentText {
  readonly sections: readonly TextSection[];
  /**
   * Words that a search should find but that are not displayed: unformatted numbers, and words hyphenated across lines.
   */
  readonly hiddenWords: string;
  /** The document has more text than the limits allow, or a part of it could not be read. */
  readonly isTruncated: boolean;
  /** Whether the file is an image or has pages without text, in which case the "ocr" job may find more text. */
  readonly needsOcr: boolean;
}

/** The maximum total length of a document's titles, text and hidden words, in UTF-16 code units. */
export const textLengthMax = 1_000_000;
const sectionsMax = 10_000;
const tabsMax = 64;

/** The kind of break between two pieces of text. */
export type Separator = "space" | "cell" | "line" | "paragraph";

/** Collects the text of one document within the limits. Separators are written only once text follows them. */
export class TextCollector {
  /** Readers set the following two flags, and `finish` copies them to the result. */
  isTruncated = false;
  needsOcr = false;
  readonly #isTimeUp: () => boolean;
  readonly #sections: { kind: TextSection["kind"]; title: string; text: string }[] = [];
  readonly #hiddenWords = new Set<string>();
  #leftLength = textLengthMax;
  #pending = noSeparators();
  #isInAttachment = false;

  constructor(isTimeUp: () => boolean) {
    this.#isTimeUp = isTimeUp;
  }

  /**
   * Returns whether the length and time limits allow more text. If a limit has been reached, the text is marked as
   * truncated, so call this method only when there is more text to add.
   */
  wantsMore(): boolean {
    const isFull = this.#leftLength <= 0 || this.#isTimeUp();
    this.isTruncated ||= isFull;
    return !isFull;
  }

  beginSection(kind: TextSection["kind"], title = ""): void {
    if (this.#isInAttachment || this.#sections.length >= sectionsMax) return this.separate("paragraph");
    if (this.#sections.at(-1)?.text === "" && this.#sections.at(-1)?.title === "") this.#sections.pop();
    this.#sections.push({ kind, title: this.#take(title), text: "" });
    this.#pending = noSeparators();
  }

  /** Set this while an embedded document is read. Its sections then become paragraphs of the current section. */
  set isInAttachment(isInAttachment: boolean) {
    this.#isInAttachment = isInAttachment;
  }

  separate(separator: Separator): void {
    const pending = this.#pending;
    if (separator === "space") pending.hasSpace = true;
    else if (separator === "cell") pending.tabs = Math.min(pending.tabs + 1, tabsMax);
    else this.#pending = { lines: Math.max(pending.lines, separator === "line" ? 1 : 2), tabs: 0, hasSpace: false };
  }

  write(text: string): void {
    if (text === "") return;
    const section = this.#sections.at(-1) ?? { kind: "body", title: "", text: "" };
    if (this.#sections.length === 0) this.#sections.push(section);
    const { lines, tabs, hasSpace } = this.#pending;
    const isFirst = section.text === "";
    const gap = "\n".repeat(isFirst ? 0 : lines) + "\t".repeat(tabs);
    section.text += this.#take((gap === "" && hasSpace && !isFirst ? " " : gap) + text);
    this.#pending = noSeparators();
  }

  addHiddenWord(word: string): void {
    if (!this.#hiddenWords.has(word) && word.length < this.#leftLength) {
      this.#hiddenWords.add(word);
      this.#leftLength -= word.length + 1;
    }
  }

  finish(): DocumentText {
    const sections = this.#sections
      .map(({ kind, title, text }) => ({ kind, title: printable(title), text: printable(text).trimEnd() }))
      .filter(({ kind, text }) => text !== "" || kind === "sheet" || kind === "attachment");
    const hiddenWords = printable([...this.#hiddenWords].join(" "));
    return { sections, hiddenWords, isTruncated: this.isTruncated, needsOcr: this.needsOcr };
  }

  #take(text: string): string {
    const taken = text.slice(0, this.#leftLength);
    this.#leftLength -= taken.length;
    this.isTruncated ||= taken.length < text.length;
    return taken;
  }
}

function noSeparators() {
  return { lines: 0, tabs: 0, hasSpace: false };
}

function printable(text: string): string {
  return text
    .replaceAll(/\r\n?|[\v\f]/g, "\n")
    .replaceAll(/[^\P{Cc}\t\n]/gu, " ")
    .toWellFormed();
}

/**
 * Returns all searchable content of a document as one string, whose length is roughly limited to `textLengthMax`. Each
 * hidden word is preceded by a form feed. Form feeds occur nowhere else, so they mark where an excerpt must stop.
 */
export function searchableText({ sections, hiddenWords }: DocumentText): string {
  const texts = sections.flatMap(({ kind, title, text }) =>
    kind === "page" || kind === "slide" ? text : [title, text],
  );
  const shown = texts.filter((text) => text !== "").join("\n\n");
  return hiddenWords === "" ? shown : [shown, ...hiddenWords.split(" ")].join("\f");
}

/** A part of a document that people know by its title or number. */
export interface TextSection {
  readonly kind: "body" | "page" | "sheet" | "slide" | "chapter" | "notes" | "attachment";
  /** The name of a sheet or an attachment, the number of a page or a slide; else empty. */
  readonly title: string;
  /** An empty line separates paragraphs, a tab the cells of a row. */
  readonly text: string;
}

/** The text of a document, in reading order. */
export interface DocumentText {
  readonly sections: readonly TextSection[];
  /** What a search should find although it is not shown so: unformatted numbers, and words that a line break divides. */
  readonly hiddenWords: string;
  /** The document has more text than the limits allow, or a part of it could not be read. */
  readonly isTruncated: boolean;
  /** It is a picture, or has pages without text: the job "ocr" may find more. */
  readonly needsOcr: boolean;
}

/** In UTF-16 code units, for titles, texts and hidden words together. */
export const textLengthMax = 1_000_000;
const sectionsMax = 10_000;
const tabsMax = 64;

/** What separates two pieces of text. */
export type Separator = "space" | "cell" | "line" | "paragraph";

/** Collects the text of one document within the limits. Separators are written only once text follows them. */
export class TextCollector {
  /** Readers set these. */
  isTruncated = false;
  needsOcr = false;
  readonly #isTimeUp: () => boolean;
  readonly #sections: { kind: TextSection["kind"]; title: string; text: string }[] = [];
  readonly #hiddenWords = new Set<string>();
  #leftLength = textLengthMax;
  #pending = { lines: 0, tabs: 0, hasSpace: false };
  #isInAttachment = false;

  constructor(isTimeUp: () => boolean) {
    this.#isTimeUp = isTimeUp;
  }

  /** A reader asks before each further piece. If the answer is no, the text counts as truncated. */
  wantsMore(): boolean {
    const isFull = this.#leftLength <= 0 || this.#isTimeUp();
    this.isTruncated ||= isFull;
    return !isFull;
  }

  beginSection(kind: TextSection["kind"], title = ""): void {
    if (this.#isInAttachment || this.#sections.length >= sectionsMax) return this.separate("paragraph");
    if (this.#sections.at(-1)?.text === "" && this.#sections.at(-1)?.title === "") this.#sections.pop();
    this.#sections.push({ kind, title: this.#take(title), text: "" });
    this.#pending = { lines: 0, tabs: 0, hasSpace: false };
  }

  /** While this is set, a document within the document is read, whose sections become paragraphs. */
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
    if (this.#sections.length === 0) this.#sections.push({ kind: "body", title: "", text: "" });
    const section = this.#sections.at(-1);
    if (section === undefined) return;
    const { lines, tabs, hasSpace } = this.#pending;
    const isFirst = section.text === "";
    const gap = "\n".repeat(isFirst ? 0 : lines) + "\t".repeat(tabs);
    section.text += this.#take((gap === "" && hasSpace && !isFirst ? " " : gap) + text);
    this.#pending = { lines: 0, tabs: 0, hasSpace: false };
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

function printable(text: string): string {
  return text
    .replaceAll(/\r\n?|[\v\f]/g, "\n")
    .replaceAll(/[^\P{Cc}\t\n]/gu, " ")
    .toWellFormed();
}

/**
 * All that a search should find in a document, as one text of about `textLengthMax` at most. A form feed stands before
 * each hidden word and nowhere else, so that an excerpt can end there.
 */
export function searchableText({ sections, hiddenWords }: DocumentText): string {
  const texts = sections.flatMap(({ kind, title, text }) =>
    kind === "page" || kind === "slide" ? text : [title, text],
  );
  const shown = texts.filter((text) => text !== "").join("\n\n");
  return hiddenWords === "" ? shown : [shown, ...hiddenWords.split(" ")].join("\f");
}

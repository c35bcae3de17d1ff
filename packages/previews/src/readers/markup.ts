import { Parser } from "htmlparser2";
import type { Separator, TextCollector } from "../core/document-text.ts";

export type Attributes = Readonly<Record<string, string>>;

/** Receives the events of a parser. Element names are local names, without their prefix. */
export interface MarkupHandler {
  readonly open?: (name: string, attributes: Attributes) => void;
  readonly text?: (text: string) => void;
  readonly close?: (name: string) => void;
}

/**
 * Creates a streaming parser that tolerates malformed markup, fetches nothing, and does not expand entities that a
 * document defines.
 */
export function createParser(handler: MarkupHandler, syntax: "xml" | "html"): Parser {
  return new Parser(
    {
      onopentag: (name, attributes) => handler.open?.(localName(name), attributes),
      ontext: (text) => handler.text?.(text),
      onclosetag: (name) => handler.close?.(localName(name)),
    },
    // E-books use XHTML, which has HTML's entities but also allows self-closing tags.
    syntax === "xml" ? { xmlMode: true } : { recognizeSelfClosing: true },
  );
}

const localName = (name: string): string => name.slice(name.indexOf(":") + 1);

/** The value of an attribute with this local name and any prefix. */
export function prefixed(attributes: Attributes, name: string): string | undefined {
  for (const key in attributes) if (key.endsWith(`:${name}`)) return attributes[key];
  return undefined;
}

/** Splits a space-separated list of names into a set. */
export const names = (text: string): ReadonlySet<string> => new Set(text.split(" "));

/** Describes how the elements of a markup format translate to plain text. */
export interface Vocabulary {
  /** Only text inside these elements counts, at any depth. If it is undefined, all text counts. */
  readonly texts?: ReadonlySet<string>;
  /** Whether an element is skipped, together with its content. */
  readonly isSkipped: (name: string, attributes: Attributes) => boolean;
  readonly paragraphs: ReadonlySet<string>;
  readonly lines: ReadonlySet<string>;
  readonly cells: ReadonlySet<string>;
  /** Empty elements that stand for a character. */
  readonly signs?: ReadonlyMap<string, string>;
  /** Whether a run of white space outside `pre` is collapsed to one space. */
  readonly collapsesSpace: boolean;
}

/** What `textHandler` writes to. */
export type TextOutput = Pick<TextCollector, "write" | "separate">;

/** Writes the text of markup. A row of a table stays on one line. */
export function textHandler(vocabulary: Vocabulary, output: TextOutput): Required<MarkupHandler> {
  const depth = { skipped: 0, text: 0, cell: 0, pre: 0 };
  const separate = (separator: Separator): void => output.separate(depth.cell > 0 ? "space" : separator);
  // This handles both the start (1) and the end (-1) of an element.
  const cross = (name: string, step: 1 | -1): void => {
    if (vocabulary.texts?.has(name) === true) depth.text += step;
    if (name === "pre") depth.pre += step;
    if (vocabulary.cells.has(name)) {
      depth.cell += step;
      if (step < 0) separate("cell");
    } else if (vocabulary.paragraphs.has(name)) separate("paragraph");
    else if (vocabulary.lines.has(name)) separate("line");
  };
  return {
    open(name, attributes) {
      if (depth.skipped > 0 || vocabulary.isSkipped(name, attributes)) return void depth.skipped++;
      cross(name, 1);
      output.write(vocabulary.signs?.get(name) ?? "");
    },
    text(text) {
      if (depth.skipped > 0 || (vocabulary.texts !== undefined && depth.text === 0)) return;
      if (!vocabulary.collapsesSpace || depth.pre > 0) return output.write(text);
      const words = text.replaceAll(/[ \t\r\n]+/g, " ");
      if (words.startsWith(" ")) output.separate("space");
      output.write(words.replaceAll(/^ | $/g, ""));
      if (words.endsWith(" ")) output.separate("space");
    },
    close(name) {
      if (depth.skipped > 0) depth.skipped--;
      else cross(name, -1);
    },
  };
}

const notShown = names("script style template rt rp");

/** HTML and XHTML. */
export const html: Vocabulary = {
  isSkipped: (name) => notShown.has(name),
  paragraphs: names(
    "title p h1 h2 h3 h4 h5 h6 table ul ol dl pre blockquote hr section article aside header footer nav main figure form",
  ),
  lines: names("br div li dt dd tr caption figcaption address summary details legend option button textarea text"),
  cells: names("td th"),
  collapsesSpace: true,
};

/** Writes the text of a whole HTML document. */
export function readHtml(markup: string, collector: TextCollector): void {
  createParser(textHandler(html, collector), "html").end(markup);
}

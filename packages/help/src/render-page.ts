import GithubSlugger from "github-slugger";
import { Marked, type Token, type Tokens } from "marked";
import type { Section } from "./search.ts";
import { urlOfLink } from "./site-paths.ts";

/** A Markdown file after conversion. */
export interface Page {
  /** The path below `/help/`. */
  readonly sitePath: string;
  readonly title: string;
  /** The content, without the surrounding layout. */
  readonly html: string;
  readonly sections: readonly Section[];
}

/** Escapes text for use in an HTML element or a quoted attribute. */
export function escapeHtml(text: string): string {
  return text.replaceAll(/[&<>"]/g, (character) => `&#${character.charCodeAt(0)};`);
}

/**
 * Renders a Markdown file as a help page. The path `file` is relative to the repository root. Headings get the same
 * anchors as on GitHub, so that links work both on GitHub and in the help pages. Embedded HTML is not sanitised,
 * because the Markdown comes from this repository.
 */
export function renderPage(file: string, sitePath: string, markdown: string): Page {
  const slugger = new GithubSlugger();
  const marked = new Marked({
    renderer: {
      heading({ tokens, depth }) {
        const anchor = slugger.slug(plainTextOf(tokens));
        return `<h${depth} id="${anchor}">${this.parser.parseInline(tokens)}</h${depth}>\n`;
      },
      link({ href, tokens }) {
        const url = urlOfLink(file, href);
        const content = this.parser.parseInline(tokens);
        return url === undefined ? content : `<a href="${escapeHtml(url)}">${content}</a>`;
      },
      image({ href, text }) {
        const url = urlOfLink(file, href);
        if (url === undefined) return escapeHtml(text);
        return `<img src="${escapeHtml(url)}" alt="${escapeHtml(text)}" loading="lazy">`;
      },
    },
  });
  const tokens = marked.lexer(markdown);
  const title = plainTextOf(tokens.find(isHeading)?.tokens ?? []);
  // Wide tables and code blocks scroll sideways, so they must be able to take the keyboard focus.
  const html = marked.parser(tokens).replaceAll(/<(table|pre)>/g, '<$1 tabindex="0">');
  return { sitePath, title, html, sections: sectionsOf(tokens, { sitePath, pageTitle: title }) };
}

function isHeading(token: Token): token is Tokens.Heading {
  return token.type === "heading";
}

/** Splits a page at its headings. */
function sectionsOf(tokens: readonly Token[], page: Pick<Section, "sitePath" | "pageTitle">): readonly Section[] {
  const slugger = new GithubSlugger();
  const parts: { readonly heading: string; readonly body: Token[] }[] = [];
  for (const token of tokens) {
    if (isHeading(token)) parts.push({ heading: plainTextOf(token.tokens), body: [] });
    else parts.at(-1)?.body.push(token);
  }
  return parts.map(({ heading, body }) => ({
    ...page,
    anchor: slugger.slug(heading),
    heading,
    keywords: body.flatMap(({ raw }) => /<!-- keywords: (.*?) -->/s.exec(raw)?.[1] ?? []).join(", "),
    text: body
      .map((token) => plainTextOf([token]))
      .join(" ")
      .replaceAll(/\s+/g, " ")
      .trim(),
  }));
}

/** Returns the text that a reader sees, without markup, images and HTML comments. */
function plainTextOf(tokens: readonly Token[]): string {
  const joined = (parts: readonly { readonly tokens: readonly Token[] }[]): string =>
    parts.map((part) => plainTextOf(part.tokens)).join(" ");
  const textOf = (token: Token): string => {
    if (token.type === "html" || token.type === "image") return "";
    // A block inside a list item follows the item's text without any white space, so spaces are added around it.
    if (token.type === "code") return ` ${(token as Tokens.Code).text} `;
    if (token.type === "list") return ` ${joined((token as Tokens.List).items)} `;
    if (token.type === "table") return ` ${joined((token as Tokens.Table).rows.flat())} `;
    if ("tokens" in token && token.tokens !== undefined) return plainTextOf(token.tokens);
    return "text" in token ? String(token.text) : " ";
  };
  return tokens.map(textOf).join("");
}

import highlighter from "highlight.js/lib/common";

/** Returns the text as HTML with syntax highlighting, or undefined if the language is unknown. */
export function highlight(text: string, language: string): string | undefined {
  if (highlighter.getLanguage(language) === undefined) return undefined;
  return highlighter.highlight(text, { language, ignoreIllegals: true }).value;
}

// oxlint-disable-next-line no-control-regex
const special = /[&<>"\u0000-\u001f\ufffe\uffff]/g;
const references: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
  "\t": "&#9;",
  "\n": "&#10;",
  "\r": "&#13;",
};

/**
 * Escapes text for an element, or for an attribute in double quotes. Characters that XML 1.0 does not allow become
 * U+FFFD.
 */
export function escapeXml(text: string): string {
  return text.search(special) < 0 ? text : text.replace(special, (character) => references[character] ?? "\ufffd");
}

/**
 * Formats a `Content-Disposition` header with an ASCII name for old clients and the exact name. Source: RFC 6266, RFC
 * 8187.
 */
export function contentDisposition(kind: "attachment" | "inline", name: string): string {
  const ascii = name.replaceAll(/[^ -~]|["\\%]/gu, "_");
  return `${kind}; filename="${ascii}"; filename*=UTF-8''${extendedValue(name)}`;
}

function extendedValue(name: string): string {
  return encodeURIComponent(name.toWellFormed()).replace(
    /['()*]/g,
    (character) => `%${character.charCodeAt(0).toString(16).toUpperCase()}`,
  );
}

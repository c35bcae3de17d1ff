/** The headers with which a user's file is served, by a gateway or by the web app's service worker. */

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

/**
 * Returns the `Content-Security-Policy` for showing a user's file in the browser. The file is served from the web app's
 * origin, so any scripts in the file must not run. Most files are therefore sandboxed. PDF, audio and video files are
 * exceptions, because the browsers' viewers do not work in a sandbox.
 */
export function inlinePolicyOf(contentType: string): string {
  if (/^(audio|video)\//.test(contentType))
    return "default-src 'none'; media-src 'self'; style-src 'unsafe-inline'; frame-ancestors 'self'";
  if (contentType === "application/pdf") return "frame-ancestors 'self'";
  return "sandbox; default-src 'none'; style-src 'unsafe-inline'; img-src 'self' data:; media-src 'self'; frame-ancestors 'self'";
}

/** A format that is recognised by its first bytes, whatever the file's name. */
export type Signature = "pdf" | "postScript";

/** `signatureOf` needs this many bytes. */
export const signatureBytes = 1024;

/**
 * Recognises PDF and PostScript. A note that merely begins with "%PDF-" is not a PDF, so the first object or the usual
 * line of binary bytes must follow.
 */
export function signatureOf(head: Uint8Array): Signature | undefined {
  const start = String.fromCharCode(...head.subarray(0, signatureBytes));
  if (/^%PDF-\d\.\d\s*(%[\x80-\xff]{4}|[^]*\d\s+obj\b)/.test(start)) return "pdf";
  return /^(%!PS-Adobe-\d|\xc5\xd0\xd3\xc6)/.test(start) ? "postScript" : undefined;
}

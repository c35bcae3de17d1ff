import { equalBytes } from "@holdfast/base";
import { createDecoder, encodeText, type Encoding } from "@holdfast/text";

export const lineEndNames = { "\n": "LF", "\r\n": "CRLF", "\r": "CR" } as const;
type LineEnd = keyof typeof lineEndNames;

/** What a text field does not keep of a file, and a save must put back. */
export interface TextFormat {
  readonly encoding: Encoding;
  readonly hasBom: boolean;
  /** The most frequent one. */
  readonly lineEnd: LineEnd;
  /** The file has other line ends too, which a save would change. */
  readonly hasMixedLineEnds: boolean;
}

/** A file's text with "\n" for all line ends, and its format. Undefined if some bytes are no characters in this encoding. */
export function parseText(
  bytes: Uint8Array,
  encoding: Encoding,
): { readonly text: string; readonly format: TextFormat } | undefined {
  const decoded = createDecoder(encoding, { ignoreBOM: true }).decode(bytes);
  // U+FFFD stands for invalid bytes, unless the file itself has it.
  if (decoded.includes("\ufffd") && !equalBytes(encodeText(decoded, encoding) ?? new Uint8Array(), bytes))
    return undefined;
  const hasBom = decoded.startsWith("\ufeff");
  const lineEnds = Map.groupBy(decoded.match(/\r\n?|\n/g) ?? [], (end) => end as LineEnd);
  const [[lineEnd] = ["\n" as const]] = [...lineEnds].sort(([, left], [, right]) => right.length - left.length);
  return {
    text: decoded.slice(hasBom ? 1 : 0).replaceAll(/\r\n?/g, "\n"),
    format: { encoding, hasBom, lineEnd, hasMixedLineEnds: lineEnds.size > 1 },
  };
}

/** The bytes of a text in a format. Undefined if the encoding lacks one of its characters. */
export function formatText(text: string, format: TextFormat): Uint8Array<ArrayBuffer> | undefined {
  const lines = text.toWellFormed().replaceAll("\n", format.lineEnd);
  return encodeText(format.hasBom ? `\ufeff${lines}` : lines, format.encoding);
}

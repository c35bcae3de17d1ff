import { createDecoder, type Encoding } from "@holdfast/text";

/** Decodes consecutive pieces of a file. Each ends at a line break if it has one; `isWhole`: the last ends the file. */
export function decodePieces(pieces: readonly Uint8Array[], encoding: Encoding, isWhole: boolean): string[] {
  const decoder = createDecoder(encoding);
  let rest = "";
  return pieces.map((bytes, position) => {
    const isLast = isWhole && position === pieces.length - 1;
    const text = rest + decoder.decode(bytes, { stream: !isLast });
    const end = isLast ? text.length : text.lastIndexOf("\n") + 1 || text.length;
    rest = text.slice(end);
    return text.slice(0, end).replaceAll(/\r\n?/g, "\n");
  });
}

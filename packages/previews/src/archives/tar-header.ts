/**
 * Parses the headers of a tar archive. All text is read as Latin-1, so that the bytes of a name arrive unchanged.
 * Sources: POSIX.1-2017, "pax", and the GNU tar manual, "Basic Tar Format".
 */
import { DecodeFailure } from "../decoders/source-file.ts";

/** The size of a header, and the unit to which content is padded. */
export const blockBytes = 512;

/** The fields of an extended header by their pax keywords, such as "path". */
export type PaxFields = ReadonlyMap<string, string>;

export interface TarHeader {
  /** The type flag, such as "0" for a file. */
  readonly type: string;
  readonly path: string;
  readonly linkedPath: string;
  readonly storedBytes: number;
  /** In ms since 1970. It is NaN if the time is invalid. */
  readonly modifiedAtMs: number;
  readonly block: Buffer;
}

/** Returns undefined if the block is not a valid header. */
export function parseHeader(block: Buffer): TarHeader | undefined {
  let [sum, highCount] = [0, 0];
  for (let at = 0; at < blockBytes; at++) {
    const byte = at >= 148 && at < 156 ? 0x20 : (block[at] ?? 0);
    sum += byte;
    highCount += byte >> 7;
  }
  // Some old programs add the bytes as signed numbers.
  if (![sum, sum - 256 * highCount].includes(numberAt(block, 148, 8))) return undefined;
  const prefix = textAt(block, 257, 6) === "ustar" ? textAt(block, 345, 155) : "";
  return {
    type: textAt(block, 156, 1) || "0",
    path: (prefix && `${prefix}/`) + textAt(block, 0, 100),
    linkedPath: textAt(block, 157, 100),
    storedBytes: checkedSize(numberAt(block, 124, 12)),
    modifiedAtMs: numberAt(block, 136, 12) * 1000,
    block,
  };
}

/** Parses records of the form "LENGTH KEYWORD=VALUE\n". Throws `DecodeFailure`. */
export function parsePaxFields(content: Buffer): PaxFields {
  const fields = new Map<string, string>();
  const regions: string[] = [];
  for (let at = 0; at < content.length && content[at] !== 0;) {
    const [space, equals] = [content.indexOf(0x20, at), content.indexOf(0x3d, at)];
    const end = at + Number(content.toString("latin1", at, space));
    if (space <= at || equals < space || end <= equals || content[end - 1] !== 0x0a)
      throw new DecodeFailure("damaged", "an extended header is invalid");
    const [keyword, value] = [
      content.toString("latin1", space + 1, equals),
      content.toString("latin1", equals + 1, end - 1),
    ];
    // Version 0.0 of the sparse format repeats these keywords, where version 0.1 has one list.
    if (keyword === "GNU.sparse.offset" || keyword === "GNU.sparse.numbytes") regions.push(value);
    else if (value !== "") fields.set(keyword, value);
    at = end;
  }
  return regions.length === 0 ? fields : fields.set("GNU.sparse.map", regions.join());
}

/** Reads a text field, which ends at its first zero byte. */
export function textAt(block: Buffer, offsetBytes: number, lengthBytes: number): string {
  const zero = block.indexOf(0, offsetBytes);
  return block.toString("latin1", offsetBytes, Math.min(offsetBytes + lengthBytes, zero < 0 ? Infinity : zero));
}

/** Reads a number in octal, or in GNU tar's binary form for large and negative values. Returns NaN if it is invalid. */
export function numberAt(block: Buffer, offsetBytes: number, lengthBytes: number): number {
  const endBytes = offsetBytes + lengthBytes;
  if (block.readInt8(offsetBytes) < 0)
    return Number(BigInt.asIntN(8 * lengthBytes - 1, BigInt(`0x${block.toString("hex", offsetBytes, endBytes)}`)));
  return parseInt(block.toString("latin1", offsetBytes, endBytes).replaceAll("\0", " ").trim() || "0", 8);
}

/** Returns a size or an offset as a number. Throws `DecodeFailure` if it is invalid. */
export function checkedSize(stated: number | string | undefined): number {
  const sizeBytes = Number(stated);
  if (Number.isSafeInteger(sizeBytes) && sizeBytes >= 0) return sizeBytes;
  throw new DecodeFailure("damaged", "a size in the archive is invalid");
}

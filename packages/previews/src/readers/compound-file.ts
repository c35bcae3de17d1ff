/**
 * Reads compound files, Microsoft's container format for Office files before 2007, Outlook messages, and newer Office
 * files with a password.
 */
import { CFB } from "@e965/xlsx";
import { DecodeFailure } from "../decoders/source-file.ts";

/** The streams of a compound file by their lower-case paths, such as "name" or "storage/name". */
export type Streams = ReadonlyMap<string, Uint8Array>;

interface Container {
  readonly FullPaths: readonly string[];
  readonly FileIndex: readonly { readonly content?: ArrayLike<number> }[];
}

/**
 * Opens a compound file (MS-CFB), or returns undefined if it is not a document. Throws `DecodeFailure` if the file is
 * password-protected.
 */
export function openCompoundFile(
  bytes: Uint8Array,
): { readonly kind: "doc" | "xls" | "ppt" | "msg" | "vsd"; readonly streams: Streams } | undefined {
  const { FullPaths, FileIndex } = (CFB as { parse(bytes: Buffer): Container }).parse(Buffer.from(bytes));
  const streams = new Map<string, Uint8Array>();
  for (const [index, path] of FullPaths.entries()) {
    const belowRoot = path.slice(path.indexOf("/") + 1).toLowerCase();
    streams.set(belowRoot, Buffer.from(FileIndex[index]?.content ?? []));
  }
  const word = streams.get("worddocument");
  // Word marks encryption with the `fEncrypted` flag (MS-DOC 2.5.2), and PowerPoint with a special `headerToken`
  // (MS-PPT 2.3.2).
  const isWordLocked = ((word?.[11] ?? 0) & 1) !== 0;
  const isShowLocked = Buffer.from(streams.get("current user")?.subarray(12, 16) ?? []).toString("hex") === "dfc4d1f3";
  if (streams.has("encryptedpackage") || isWordLocked || isShowLocked)
    throw new DecodeFailure("locked", "the document is encrypted");
  if (word !== undefined) return { kind: "doc", streams };
  if (streams.has("workbook") || streams.has("book")) return { kind: "xls", streams };
  if (streams.has("powerpoint document")) return { kind: "ppt", streams };
  if (streams.has("visiodocument")) return { kind: "vsd", streams };
  return streams.has("__properties_version1.0") ? { kind: "msg", streams } : undefined;
}

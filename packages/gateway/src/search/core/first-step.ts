import { extensionOf, isConvertedFormat, kindOf, mayBeTransportStream, type FileKind } from "@holdfast/base";

const textKinds = new Set<FileKind>(["pdf", "document", "sheet", "slides", "text", "code"]);
const scanExtensions = new Set("jpg jpeg png tif tiff webp heic heif".split(" "));
/** Icons, drawings and textures are images, but not photos. */
const graphicExtensions = new Set("svg ico dds".split(" "));
/** The extensions of documents that `kindOf` does not classify as documents. */
const documentExtensions = new Set("eml mbox msg mht mhtml dot dotm ott ots otp fodt fods fodp".split(" "));
const binaryExtensions = new Set(
  "bin dat db sqlite exe dll so dylib o a class pyc wasm img pack idx parquet enc gpg tmp part lock map".split(" "),
);
/** Matches the names that applications give their data files: hashes, UUIDs and plain numbers. */
const dataName = /[\da-f]{12}|^[\d.]+$/i;
/** A file of an unknown kind is treated as a possible text file up to this size. */
const unknownBytesMax = 4 * 1024 * 1024;

/**
 * Chooses what to read from a file, based on its name and size: its text, or its tags if it is a photo or a video.
 * Returns undefined if the file is not indexed.
 */
export function firstStepOf(name: string, sizeBytes: number): "text" | "tags" | undefined {
  const kind = kindOf({ kind: "file", name, sizeBytes: mayBeTransportStream({ name, sizeBytes }) ? sizeBytes : 0 });
  const extension = extensionOf(name);
  if (sizeBytes === 0) return undefined;
  if (textKinds.has(kind) || documentExtensions.has(extension) || isConvertedFormat(name)) return "text";
  if (kind === "video" || (kind === "picture" && !graphicExtensions.has(extension))) return "tags";
  if (kind !== "other" || sizeBytes > unknownBytesMax || binaryExtensions.has(extension)) return undefined;
  // A plausible extension or a readable name suggests text, as in "solver.f90", "README" and "Chapter 1".
  return /^[a-z][a-z\d]{0,9}$/.test(extension) || !dataName.test(name) ? "text" : undefined;
}

/** Whether text recognition can read images with this extension. */
export function isScannable(extension: string): boolean {
  return scanExtensions.has(extension);
}

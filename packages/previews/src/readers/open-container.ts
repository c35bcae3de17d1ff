import { recogniseContainer } from "../core/document-kind.ts";
import type { TextCollector } from "../core/document-text.ts";
import { readWhole, type SourceFile } from "../decoders/source-file.ts";
import { ZipArchive } from "../decoders/zip-archive.ts";
import type { Streams } from "./compound-file.ts";
import { findMainPart } from "./office.ts";
import { refuseEncryptedOpenDocument } from "./open-document.ts";
import { ZippedParts } from "./zipped-parts.ts";

/** A file whose format is known. "other" is a text file or a file that is not a document. */
export type OpenedDocument =
  | { readonly kind: "docx" | "xlsx" | "pptx"; readonly parts: ZippedParts; readonly path: string }
  | { readonly kind: "openDocument" | "epub"; readonly parts: ZippedParts }
  | { readonly kind: "doc" | "xls" | "ppt" | "msg"; readonly streams: Streams; readonly bytes: Uint8Array }
  | { readonly kind: "xlsb" | "pdf" | "rtf" | "picture" | "archive" | "other" };

/** Detects a file's format from its content. Throws `DecodeFailure` if the file is locked or damaged. */
export async function openDocument(file: SourceFile, collector: TextCollector): Promise<OpenedDocument> {
  const container = recogniseContainer(file.head, file.name);
  if (container === "compound") {
    const bytes = await readWhole(file);
    const opened = (await import("./compound-file.ts")).openCompoundFile(bytes);
    return opened === undefined ? { kind: "archive" } : { ...opened, bytes };
  }
  if (container !== "zip") return { kind: container ?? "other" };
  const parts = new ZippedParts(await ZipArchive.open(file), collector);
  const has = (path: string): boolean => parts.zip.find(path) !== undefined;
  if (has("META-INF/container.xml")) return { kind: "epub", parts };
  if ((has("mimetype") || has("META-INF/manifest.xml")) && (has("content.xml") || has("encrypted-package"))) {
    await refuseEncryptedOpenDocument(parts);
    return { kind: "openDocument", parts };
  }
  const main = await findMainPart(parts);
  return main === undefined ? { kind: "archive" } : { ...main, parts };
}

import { decodeText } from "@holdfast/text";
import { recogniseText } from "../core/document-kind.ts";
import { TextCollector } from "../core/document-text.ts";
import { DecodeFailure, readWhole, type SourceFile } from "../decoders/source-file.ts";
import { convertToPdf } from "../node/libreoffice.ts";
import { openDocument } from "./open-container.ts";

const documentBytesMax = 100 * 1024 * 1024;
/**
 * The formats that are passed to LibreOffice, although it supports many more. "odt" stands for all OpenDocument
 * formats, which LibreOffice tells apart automatically.
 */
const converted = new Set(["docx", "xlsx", "xlsb", "pptx", "doc", "xls", "ppt", "rtf", "odt", "fodt"]);

/** Converts an Office, OpenDocument or RTF file to PDF. Returns undefined for other files. Errors: `DecodeFailure`. */
export async function makePages(file: SourceFile): Promise<Uint8Array | undefined> {
  const document = await openDocument(file, new TextCollector(() => false));
  const isFlat =
    document.kind === "other" && recogniseText((await decodeText(file.head)) ?? "", "") === "flatOpenDocument";
  const extension = isFlat ? "fodt" : document.kind.replace("openDocument", "odt");
  if (!converted.has(extension)) return undefined;
  if (file.sizeBytes > documentBytesMax) throw new DecodeFailure("tooLarge", "the document is too large to convert");
  const bytes = "bytes" in document ? document.bytes : await readWhole(file);
  const pdf = await convertToPdf(bytes, extension);
  if (typeof pdf !== "string") return pdf;
  // The only way to detect a password on an XLS workbook is to read the workbook's records. For a protected workbook,
  // SheetJS throws an error that is reported as "locked".
  if (pdf === "unknown" && extension === "xls")
    await (await import("./workbook.ts")).readBinaryWorkbook(bytes, new TextCollector(() => true));
  throw new DecodeFailure(pdf, "LibreOffice produced no PDF");
}

import { PDFiumLibrary, type PDFiumDocument } from "@hyzyla/pdfium";
import { readWhole, type SourceFile } from "./source-file.ts";
import { openRgba, toWebpUnlessBlank } from "./webp.ts";

let library: PDFiumLibrary | undefined;

/** Opens a PDF. The caller must destroy the document. Errors from PDFium are passed on. */
export async function openPdf(file: SourceFile): Promise<PDFiumDocument> {
  library ??= await PDFiumLibrary.init();
  return library.loadDocument(await readWhole(file));
}

/** Returns the number of pages of a PDF. */
export async function countPdfPages(file: SourceFile): Promise<number> {
  const document = await openPdf(file);
  try {
    return document.getPageCount();
  } finally {
    document.destroy();
  }
}

/**
 * Renders the first page on white. PDFium runs in WebAssembly without access to files or network, and does not run
 * scripts.
 */
export async function decodePdf(file: SourceFile, sidePx: number): Promise<Uint8Array | undefined> {
  const document = await openPdf(file);
  try {
    const page = document.getPage(0);
    const { originalWidth, originalHeight } = page.getOriginalSize();
    const scale = sidePx / Math.max(originalWidth, originalHeight);
    const { data, width, height } = await page.render({ scale, render: "bitmap", renderFormFields: true });
    const picture = openRgba(data, width, height);
    // The page may be blank, for example because PDFium omits text in Asian fonts that are not embedded. No thumbnail
    // is returned for a blank page.
    return await toWebpUnlessBlank(picture, sidePx);
  } finally {
    document.destroy();
  }
}

import type { TextCollector } from "../core/document-text.ts";
import { openPdf } from "../decoders/pdf.ts";
import type { SourceFile } from "../decoders/source-file.ts";

/** PDFium puts U+FFFE for a hyphen and the line break after it. It leaves other hyphens as they are. */
const dividedWord = /(?<![\p{L}\p{M}])([\p{L}\p{M}]+)(?:\ufffe|[-\u00ad\u2010]\r?\n)(?=([\p{L}\p{M}]+))/gu;

/** Whether a page has so little text that it may be a scan, perhaps with a page number or a stamp. */
export function mayBeScan(pageText: string): boolean {
  return pageText.replaceAll(/\s/g, "").length < 50;
}

/** Writes the text of each page. Errors: those of PDFium. */
export async function readPdf(file: SourceFile, collector: TextCollector): Promise<void> {
  const document = await openPdf(file);
  try {
    for (let index = 0; index < document.getPageCount() && collector.wantsMore(); index++) {
      const text = document.getPage(index).getText();
      collector.needsOcr ||= mayBeScan(text);
      collector.beginSection("page", String(index + 1));
      // Nothing tells "hyphen-ated" from "well-known", so a search finds the halves and the whole.
      collector.write(text.replaceAll("\ufffe", "-\n").trim());
      for (const [, first, second] of text.matchAll(dividedWord)) collector.addHiddenWord(`${first}${second}`);
    }
  } finally {
    document.destroy();
  }
}

import type { PDFiumPage } from "@hyzyla/pdfium";
import type { TextCollector } from "../core/document-text.ts";
import { openPdf } from "../decoders/pdf.ts";
import type { SourceFile } from "../decoders/source-file.ts";

/** Matches the break in a word that is hyphenated across lines. PDFium replaces some hyphens and their line break with U+FFFE. */
const division = /(?<=[\p{L}\p{M}])(?:\ufffe|[-\u00ad\u2010]\r?\n)(?=[\p{L}\p{M}])/gu;
/** A divided word is stored with this much of the text on each side, so that a search for a phrase finds it too. */
const context = { words: 3, lengthMax: 100 } as const;
/**
 * The spacing accents, and the corresponding combining marks in the same order. TeX's usual fonts have no accented
 * letters, so a PDF from TeX contains "¨" followed by "u" instead of "ü".
 */
const [accents, marks] = ["`´ˆ˜¯˘˙¨˚˝ˇ¸", "\u0300\u0301\u0302\u0303\u0304\u0306\u0307\u0308\u030a\u030b\u030c\u0327"];
const wordWithAccents = new RegExp(String.raw`[\p{L}\p{M}${accents}]+`, "gu");
const accentAndLetter = new RegExp(String.raw`([${accents}])(\p{sc=Latin})`, "gu");
const annotationsMax = 1000;
const annotationBytesMax = 64 * 1024;

/**
 * The private members of the PDFium wrapper that this module uses. They are needed because the wrapper's public
 * interface cannot read annotations or close a page without rendering it. See fpdf_annot.h.
 */
interface PageInternals {
  readonly pageIdx: number;
  readonly module: {
    readonly HEAPU8: Uint8Array;
    readonly wasmExports: { malloc(sizeBytes: number): number; free(pointer: number): void };
    _FPDF_ClosePage(page: number): void;
    _FPDFPage_GetAnnotCount(page: number): number;
    _FPDFPage_GetAnnot(page: number, index: number): number;
    _FPDFPage_CloseAnnot(annotation: number): void;
    _FPDFAnnot_GetValueType(annotation: number, key: number): number;
    _FPDFAnnot_GetStringValue(annotation: number, key: number, buffer: number, bufferBytes: number): number;
  };
}

/** Whether a page has so little text that it may be a scan, perhaps with a page number or a stamp. */
export function mayBeScan(pageText: string): boolean {
  return pageText.replaceAll(/\s/g, "").length < 50;
}

/** Frees a page that was not rendered. */
export function closePage(page: PDFiumPage): void {
  const { module, pageIdx } = page as unknown as PageInternals;
  module._FPDF_ClosePage(pageIdx);
}

/**
 * Writes the text of each page, followed by the page's comments and form field values. Errors: the errors of PDFium.
 */
export async function readPdf(file: SourceFile, collector: TextCollector): Promise<void> {
  const document = await openPdf(file);
  try {
    for (let index = 0; index < document.getPageCount() && collector.wantsMore(); index++) {
      const page = document.getPage(index);
      const internals = page as unknown as PageInternals;
      // A page that cannot be loaded has the handle 0. It is skipped, and the others are still read.
      collector.isTruncated ||= internals.pageIdx === 0;
      if (internals.pageIdx === 0) continue;
      const text = page.getText();
      collector.needsOcr ||= mayBeScan(text);
      collector.beginSection("page", String(index + 1));
      // A line-break hyphen ("hyphen-ated") cannot be distinguished from a real hyphen ("well-known"), so both the
      // halves and the whole word are searchable.
      for (const paragraph of [text.replaceAll("\ufffe", "-\n"), ...annotationsOf(internals)]) {
        collector.write(paragraph.trim());
        collector.separate("paragraph");
      }
      for (const joined of joinedWordsInContext(text)) collector.addHiddenWord(joined);
      // The displayed text is left unchanged, because "´" and "`" are also used as apostrophes.
      for (const word of wordsWithJoinedAccents(text)) collector.addHiddenWord(word);
      closePage(page);
    }
  } finally {
    document.destroy();
  }
}

/** Returns each divided word in one piece, with its neighbours. No-break spaces keep them together as one hidden word. */
function* joinedWordsInContext(text: string): Generator<string> {
  const wordsBetween = (start: number, end: number) =>
    text.slice(Math.max(0, start), end).replaceAll(division, "").split(/\s+/);
  for (const { 0: gap, index } of text.matchAll(division)) {
    const end = index + gap.length;
    const before = wordsBetween(index - context.lengthMax, index).slice(-context.words - 1);
    const after = wordsBetween(end, end + context.lengthMax).slice(0, context.words + 1);
    yield `${before.join("\u00a0")}${after.join("\u00a0")}`.replaceAll("\ufffe", "-").trim();
  }
}

/** Returns "Müller" for each word such as "M¨uller". */
function wordsWithJoinedAccents(text: string): string[] {
  if (text.search(accentAndLetter) < 0) return [];
  const join = (_both: string, accent: string, letter: string): string =>
    letter.replace("ı", "i") + marks.charAt(accents.indexOf(accent));
  return (text.match(wordWithAccents) ?? []).flatMap((word) => {
    const joined = word.replace(accentAndLetter, join);
    return joined === word ? [] : joined.normalize("NFC");
  });
}

function annotationsOf({ module, pageIdx }: PageInternals): ReadonlySet<string> {
  const [keyBytes, stringType] = [16, 3];
  const keyAt = module.wasmExports.malloc(keyBytes + annotationBytesMax);
  const valueAt = keyAt + keyBytes;
  const texts = new Set<string>();
  for (let index = 0; index < Math.min(module._FPDFPage_GetAnnotCount(pageIdx), annotationsMax); index++) {
    const annotation = module._FPDFPage_GetAnnot(pageIdx, index);
    for (const key of ["Contents", "V"]) {
      module.HEAPU8.set(Buffer.from(`${key}\0`), keyAt);
      if (module._FPDFAnnot_GetValueType(annotation, keyAt) !== stringType) continue;
      // The returned length includes a two-byte terminator. If the value does not fit in the buffer, PDFium writes
      // nothing.
      const lengthBytes = module._FPDFAnnot_GetStringValue(annotation, keyAt, valueAt, annotationBytesMax);
      if (lengthBytes > 2 && lengthBytes <= annotationBytesMax)
        texts.add(Buffer.from(module.HEAPU8.subarray(valueAt, valueAt + lengthBytes - 2)).toString("utf16le"));
    }
    module._FPDFPage_CloseAnnot(annotation);
  }
  module.wasmExports.free(keyAt);
  return texts;
}

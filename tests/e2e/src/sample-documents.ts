/** Minimal documents with the edge cases that the viewer must handle correctly. */
import { createHash } from "node:crypto";
import { crc32 } from "node:zlib";

const schemas = "http://schemas.openxmlformats.org";
const relation = `${schemas}/officeDocument/2006/relationships`;

/** Builds an uncompressed zip file. Source: APPNOTE.TXT 4.3. */
export function zipOf(files: Readonly<Record<string, string>>): Buffer {
  const shorts = (...values: number[]) => Buffer.from(Uint16Array.from(values).buffer);
  const longs = (...values: number[]) => Buffer.from(Uint32Array.from(values).buffer);
  let [body, directory] = [Buffer.of(), Buffer.of()];
  for (const [path, text] of Object.entries(files)) {
    const [name, bytes] = [Buffer.from(path), Buffer.from(text)];
    const head = [shorts(20, 0x800, 0, 0, 33), longs(crc32(bytes), bytes.length, bytes.length), shorts(name.length, 0)];
    const place = [shorts(0, 0, 0), longs(0, body.length)];
    directory = Buffer.concat([directory, longs(0x02014b50), shorts(20), ...head, ...place, name]);
    body = Buffer.concat([body, longs(0x04034b50), ...head, name, bytes]);
  }
  const count = Object.keys(files).length;
  const end = [longs(0x06054b50), shorts(0, 0, count, count), longs(directory.length, body.length), shorts(0)];
  return Buffer.concat([body, directory, ...end]);
}

/** Builds a relationships file from pairs of a type and a target. The ids are r0, r1 and so on. */
function relationships(...all: readonly (readonly [string, string])[]): string {
  const lines = all.map(([type, target], index) => {
    const mode = type === "hyperlink" ? ' TargetMode="External"' : "";
    return `<Relationship Id="r${index}" Type="${relation}/${type}" Target="${target}"${mode}/>`;
  });
  return `<Relationships xmlns="${schemas}/package/2006/relationships">${lines.join("")}</Relationships>`;
}

function officeFile(main: string, type: string, parts: Readonly<Record<string, string>>): Buffer {
  return zipOf({
    "[Content_Types].xml": `<Types xmlns="${schemas}/package/2006/content-types"><Default Extension="xml" ContentType="application/xml"/><Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/><Override PartName="/${main}" ContentType="application/vnd.openxmlformats-officedocument.${type}.main+xml"/></Types>`,
    "_rels/.rels": relationships(["officeDocument", main]),
    ...parts,
  });
}

/**
 * A Word document that contains "10-20" with a non-breaking hyphen, the word "Moved" as a tracked move, and a link
 * labelled "Shop". The file has an extra line feed after the zip data.
 */
export const letterDocx = Buffer.concat([
  officeFile("word/document.xml", "wordprocessingml.document", {
    "word/_rels/document.xml.rels": relationships(["hyperlink", "https://shop.example/lamps"]),
    "word/document.xml": `<w:document xmlns:w="${schemas}/wordprocessingml/2006/main" xmlns:r="${relation}"><w:body>
<w:p><w:r><w:t>10</w:t><w:noBreakHyphen/><w:t>20</w:t></w:r></w:p>
<w:p><w:moveTo w:id="1" w:author="Ada"><w:r><w:t>Moved</w:t></w:r></w:moveTo></w:p>
<w:p><w:hyperlink r:id="r0"><w:r><w:t>Shop</w:t></w:r></w:hyperlink></w:p></w:body></w:document>`,
  }),
  Buffer.from("\n"),
]);

/** A Word document with a check box, followed by the word "Agreed". */
export const formDocx = officeFile("word/document.xml", "wordprocessingml.document", {
  "word/document.xml": `<w:document xmlns:w="${schemas}/wordprocessingml/2006/main"><w:body><w:p>
<w:r><w:fldChar w:fldCharType="begin"><w:ffData><w:checkBox><w:default w:val="1"/></w:checkBox></w:ffData></w:fldChar></w:r>
<w:r><w:instrText>FORMCHECKBOX</w:instrText></w:r><w:r><w:fldChar w:fldCharType="end"/></w:r>
<w:r><w:t>Agreed</w:t></w:r></w:p></w:body></w:document>`,
});

const sheetOf = (text: string) =>
  `<worksheet xmlns="${schemas}/spreadsheetml/2006/main"><sheetData><row r="1"><c r="A1" t="inlineStr"><is><t>${text}</t></is></c></row></sheetData></worksheet>`;

/** A workbook with two sheets: "Wages" is hidden, and "Prices" has "Lamp" in A1. */
export const pricesXlsx = officeFile("xl/workbook.xml", "spreadsheetml.sheet", {
  "xl/_rels/workbook.xml.rels": relationships(["worksheet", "worksheets/a.xml"], ["worksheet", "worksheets/b.xml"]),
  "xl/workbook.xml": `<workbook xmlns="${schemas}/spreadsheetml/2006/main" xmlns:r="${relation}"><sheets><sheet name="Wages" sheetId="1" state="hidden" r:id="r0"/><sheet name="Prices" sheetId="2" r:id="r1"/></sheets></workbook>`,
  "xl/styles.xml": `<styleSheet xmlns="${schemas}/spreadsheetml/2006/main"/>`,
  "xl/worksheets/a.xml": sheetOf("Secret"),
  "xl/worksheets/b.xml": sheetOf("Lamp"),
});

const slideNames = `xmlns:p="${schemas}/presentationml/2006/main" xmlns:a="${schemas}/drawingml/2006/main" xmlns:r="${relation}"`;

/** A presentation with one slide, which says "Welcome". The file has an extra line feed after the zip data. */
export const talkPptx = Buffer.concat([
  officeFile("ppt/presentation.xml", "presentationml.presentation", {
    "ppt/_rels/presentation.xml.rels": relationships(["slide", "slides/slide1.xml"]),
    "ppt/presentation.xml": `<p:presentation ${slideNames}><p:sldIdLst><p:sldId id="256" r:id="r0"/></p:sldIdLst><p:sldSz cx="9144000" cy="6858000"/></p:presentation>`,
    "ppt/slides/slide1.xml": `<p:sld ${slideNames}><p:cSld><p:spTree><p:sp><p:nvSpPr><p:cNvPr id="2" name="Title"/><p:cNvSpPr/><p:nvPr/></p:nvSpPr><p:spPr><a:xfrm><a:off x="900000" y="900000"/><a:ext cx="6000000" cy="900000"/></a:xfrm></p:spPr><p:txBody><a:bodyPr/><a:p><a:r><a:t>Welcome</a:t></a:r></a:p></p:txBody></p:sp></p:spTree></p:cSld></p:sld>`,
  }),
  Buffer.from("\n"),
]);

/** Builds a PDF from objects that are numbered from 1. The first object must be the catalog. */
function pdfOf(objects: readonly string[], trailer = ""): Buffer {
  let body = "%PDF-1.7\n";
  let table = `xref\n0 ${objects.length + 1}\n0000000000 65535 f \n`;
  for (const [index, object] of objects.entries()) {
    table += `${String(body.length).padStart(10, "0")} 00000 n \n`;
    body += `${index + 1} 0 obj ${object} endobj\n`;
  }
  const end = `trailer << /Root 1 0 R /Size ${objects.length + 1} ${trailer} >>\nstartxref\n${body.length}\n%%EOF`;
  return Buffer.from(body + table + end);
}

const streamOf = (text: string) => `<< /Length ${text.length} >> stream\n${text}\nendstream`;
const catalog = "<< /Type /Catalog /Pages 2 0 R >>";

/**
 * A PDF with three pages: "First", "Second", and "日本" in a font that needs a CMap. Its last 5 MB are unused padding.
 */
export function longPdf(): Buffer {
  const latin = "<< /Type /Font /Subtype /Type1 /BaseFont /Helvetica >>";
  const japanese = `<< /Type /Font /Subtype /Type0 /BaseFont /Ryumin-Light /Encoding /90ms-RKSJ-H /DescendantFonts [<< /Type /Font /Subtype /CIDFontType0 /BaseFont /Ryumin-Light /CIDSystemInfo << /Registry (Adobe) /Ordering (Japan1) /Supplement 2 >> /FontDescriptor << /Type /FontDescriptor /FontName /Ryumin-Light /Flags 6 >> >>] >>`;
  return pdfOf([
    catalog,
    "<< /Type /Pages /Kids [3 0 R 4 0 R 5 0 R] /Count 3 /MediaBox [0 0 300 800] >>",
    ...[latin, latin, japanese].map(
      (font, index) =>
        `<< /Type /Page /Parent 2 0 R /Resources << /Font << /F ${font} >> >> /Contents ${6 + index} 0 R >>`,
    ),
    ...["(First)", "(Second)", "<93fa967b>"].map((text) =>
      streamOf(`40 600 200 99 re f BT /F 24 Tf 40 740 Td ${text} Tj ET`),
    ),
    streamOf(" ".repeat(5_000_000)),
  ]);
}

/**
 * A password-protected PDF with two empty pages. Source: Adobe's supplement to ISO 32000, extension level 3, algorithm
 * 3.8.
 */
export function lockedPdf(password: string): Buffer {
  const zeros = (count: number) => "00".repeat(count);
  const user = createHash("sha256").update(password).update(Buffer.alloc(8)).digest("hex") + zeros(16);
  const keys = `/U <${user}> /O <${zeros(48)}> /UE <${zeros(32)}> /OE <${zeros(32)}> /Perms <${zeros(16)}>`;
  const filters = "/CF << /StdCF << /CFM /AESV3 >> >> /StmF /StdCF /StrF /StdCF";
  const page = "<< /Type /Page /Parent 2 0 R >>";
  return pdfOf(
    [catalog, "<< /Type /Pages /Kids [3 0 R 4 0 R] /Count 2 /MediaBox [0 0 300 300] >>", page, page],
    `/ID [<00> <00>] /Encrypt << /Filter /Standard /V 5 /R 5 /Length 256 /P -4 ${keys} ${filters} >>`,
  );
}

/** A PDF with the given lines of text on each page. The text may contain \\256, which stands for the ligature "fi". */
export function textPdf(pages: readonly (readonly string[])[]): Buffer {
  const font = "<< /Type /Font /Subtype /Type1 /BaseFont /Helvetica >>";
  const kids = pages.map((_, index) => `${3 + 2 * index} 0 R`).join(" ");
  return pdfOf([
    catalog,
    `<< /Type /Pages /Kids [${kids}] /Count ${pages.length} /MediaBox [0 0 600 800] /Resources << /Font << /F ${font} >> >> >>`,
    ...pages.flatMap((lines, index) => [
      `<< /Type /Page /Parent 2 0 R /Contents ${4 + 2 * index} 0 R >>`,
      streamOf(`BT /F 14 Tf 18 TL 40 760 Td ${lines.map((line) => `(${line}) '`).join(" ")} ET`),
    ]),
  ]);
}

/** Makes small documents for tests. */
import { crc32, deflateRawSync } from "node:zlib";

/** Builds a zip with deflated entries. Names are encoded as Latin-1, so that a test can specify arbitrary bytes. */
export function zipOf(
  files: Readonly<Record<string, string | Uint8Array>>,
  { flags = 0, isStored = false } = {},
): Buffer {
  const [entries, directory]: [Buffer[], Buffer[]] = [[], []];
  let offsetBytes = 0;
  for (const [path, content] of Object.entries(files)) {
    const [name, bytes] = [Buffer.from(path, "latin1"), Buffer.from(content)];
    const packed = isStored ? bytes : deflateRawSync(bytes, { level: 1 });
    // The time is 2024-03-05 14:30:00.
    const fields = [
      shorts(20, flags, isStored ? 0 : 8, 0x73c0, 0x5865),
      longs(crc32(bytes), packed.length, bytes.length),
    ];
    entries.push(longs(0x04034b50), ...fields, shorts(name.length, 0), name, packed);
    directory.push(
      longs(0x02014b50),
      shorts(20),
      ...fields,
      shorts(name.length, 0, 0, 0, 0),
      longs(0, offsetBytes),
      name,
    );
    offsetBytes += 30 + name.length + packed.length;
  }
  const [listed, count] = [Buffer.concat(directory), Object.keys(files).length];
  const end = [longs(0x06054b50), shorts(0, 0, count, count), longs(listed.length, offsetBytes), shorts(0)];
  return Buffer.concat([...entries, listed, ...end]);
}

const shorts = (...values: number[]): Buffer => Buffer.from(Uint16Array.from(values).buffer);
const longs = (...values: number[]): Buffer => Buffer.from(Uint32Array.from(values).buffer);

/** A list of relationships, each as "type target". Their ids are r0, r1 and so on. */
export function relationships(...all: string[]): string {
  const elements = all.map((relationship, index) => {
    const [type, target] = relationship.split(" ");
    const uri = `http://schemas.openxmlformats.org/officeDocument/2006/relationships/${type}`;
    return `<Relationship Id="r${index}" Type="${uri}" Target="${target}"/>`;
  });
  return `<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships">${elements.join("")}</Relationships>`;
}

/** A Word file with this XML in its body. */
export function docxOf(body: string, more: Readonly<Record<string, string>> = {}): Buffer {
  const type = "application/vnd.openxmlformats-officedocument.wordprocessingml.document.main+xml";
  return zipOf({
    "[Content_Types].xml": `<Types xmlns="http://schemas.openxmlformats.org/package/2006/content-types">
      <Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>
      <Override PartName="/word/document.xml" ContentType="${type}"/></Types>`,
    "_rels/.rels": relationships("officeDocument word/document.xml"),
    "word/document.xml": `<w:document xmlns:w="http://schemas.openxmlformats.org/wordprocessingml/2006/main"><w:body>${body}</w:body></w:document>`,
    ...more,
  });
}

/** A run of text in Word. */
export const run = (text: string): string => `<w:r><w:t>${text}</w:t></w:r>`;

/**
 * Builds a PDF with one page for each list of lines. The character codes 1 to 4 stand for the letters of سلام. The PDF
 * has no object table.
 */
export function pdfOf(...pages: (readonly string[])[]): Buffer {
  const font =
    "<</Font<</F<</Type/Font/Subtype/Type1/BaseFont/Helvetica/Encoding<</Differences[1/uni0633/uni0644/uni0627/uni0645]>>>>>>>>";
  const objects = pages.map((lines, index) => {
    const drawn = `BT /F 12 Tf 16 TL 20 150 Td ${lines.map((line) => `(${line})'`).join(" ")} ET`;
    return `${10 + index} 0 obj<</Type/Page/Parent 2 0 R/MediaBox[0 0 400 200]/Resources${font}/Contents ${50 + index} 0 R>>endobj
${50 + index} 0 obj<</Length ${drawn.length}>>stream\n${drawn}\nendstream endobj`;
  });
  return Buffer.from(`%PDF-1.4
1 0 obj<</Type/Catalog/Pages 2 0 R>>endobj
2 0 obj<</Type/Pages/Count ${pages.length}/Kids[${pages.map((_, index) => `${10 + index} 0 R`).join(" ")}]>>endobj
${objects.join("\n")}
trailer<</Root 1 0 R>>`);
}

/** Generates Word documents, compares saved documents with their originals, and operates the editor. */
import { createHash } from "node:crypto";
import { strToU8, unzipSync, zipSync } from "fflate";
import type { Locator, Page } from "playwright-core";
import { SaxesParser } from "saxes";

const schemas = "http://schemas.openxmlformats.org";
const relation = `${schemas}/officeDocument/2006/relationships`;
const namespaces = `xmlns:w="${schemas}/wordprocessingml/2006/main" xmlns:r="${relation}"`;
const run = (text: string, style = "") => `<w:r>${style && `<w:rPr>${style}</w:rPr>`}<w:t>${text}</w:t></w:r>`;
const paragraph = (content: string, style = "") => `<w:p>${style && `<w:pPr>${style}</w:pPr>`}${content}</w:p>`;
const plain = paragraph(run("Original"));
const table = (cell: string) =>
  `<w:tbl><w:tblPr/><w:tblGrid><w:gridCol w:w="3000"/></w:tblGrid><w:tr><w:tc>${cell}</w:tc></w:tr></w:tbl>${plain}`;
const field = (type: string) => `<w:r><w:fldChar w:fldCharType="${type}"/></w:r>`;
const shape = (content: string) =>
  paragraph(
    `<w:r><w:pict><v:rect xmlns:v="urn:schemas-microsoft-com:vml" style="width:90pt;height:40pt">${content}</v:rect></w:pict></w:r>`,
  );
const byAda = 'w:id="1" w:author="Ada"';
const pixel = Buffer.from("R0lGODlhAQABAIAAAAAAAP///ywAAAAAAQABAAACAUwAOw==", "base64");

/**
 * Builds a document that begins with the paragraph "Original". The keys of `parts` are types of part, such as
 * "settings", and are also the ids of their relationships. The id "image" refers to a small image.
 */
export function wordDocument(body = "", parts: Readonly<Record<string, string>> = {}): Buffer {
  const all = { document: `<w:body>${plain}${body}</w:body>`, ...parts };
  const relationships = (targets: readonly string[][]) =>
    `<Relationships xmlns="${schemas}/package/2006/relationships">${targets.map(([type, target]) => `<Relationship Id="${type}" Type="${relation}/${type}" Target="${target}"/>`).join("")}</Relationships>`;
  const types = Object.keys(all).map(
    (type) =>
      `<Override PartName="/word/${type}.xml" ContentType="application/vnd.openxmlformats-officedocument.wordprocessingml.${type.replace("document", "document.main")}+xml"/>`,
  );
  const files: Record<string, Uint8Array> = {
    "[Content_Types].xml": strToU8(
      `<Types xmlns="${schemas}/package/2006/content-types"><Default Extension="gif" ContentType="image/gif"/><Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>${types.join("")}</Types>`,
    ),
    "_rels/.rels": strToU8(relationships([["officeDocument", "word/document.xml"]])),
    "word/_rels/document.xml.rels": strToU8(
      relationships([["image", "media/a.gif"], ...Object.keys(parts).map((type) => [type, `${type}.xml`])]),
    ),
    "word/media/a.gif": pixel,
  };
  for (const [type, content] of Object.entries(all)) {
    const root = { header: "hdr", footer: "ftr" }[type] ?? type;
    files[`word/${type}.xml`] = strToU8(`<w:${root} ${namespaces}>${content}</w:${root}>`);
  }
  return Buffer.from(zipSync(files));
}

/** The arguments of `wordDocument` for 30 documents, each with a different feature. */
export const variedDocuments: Readonly<Record<string, Parameters<typeof wordDocument>>> = {
  formatting: [paragraph(run("Red", '<w:b/><w:i/><w:color w:val="FF0000"/>'))],
  hidden: [paragraph(run("Secret", "<w:vanish/>"))],
  scripts: [paragraph(run("日本語 😀 &lt;&amp;"))],
  rightToLeft: [paragraph(run("שלום", "<w:rtl/>"), "<w:bidi/>")],
  symbols: [paragraph('<w:r><w:tab/><w:noBreakHyphen/><w:sym w:font="Wingdings" w:char="F04A"/></w:r>')],
  ruby: [paragraph(`<w:r><w:ruby><w:rt>${run("やま")}</w:rt><w:rubyBase>${run("山")}</w:rubyBase></w:ruby></w:r>`)],
  long: [plain.repeat(1000)],
  table: [table(plain)],
  nestedTable: [table(table(plain))],
  columns: ['<w:sectPr><w:cols w:num="2"/></w:sectPr>'],
  sections: [paragraph("", '<w:sectPr><w:pgSz w:w="16838" w:h="11906" w:orient="landscape"/></w:sectPr>') + plain],
  bookmark: [paragraph('<w:bookmarkStart w:id="1" w:name="here"/><w:bookmarkEnd w:id="1"/>')],
  link: [paragraph(`<w:hyperlink w:anchor="_top">${run("Top")}</w:hyperlink>`)],
  simpleField: [paragraph(`<w:fldSimple w:instr="AUTHOR">${run("Ada")}</w:fldSimple>`)],
  mergeField: [
    paragraph(
      `${field("begin")}<w:r><w:instrText>MERGEFIELD Name</w:instrText></w:r>${field("separate")}${run("Name")}${field("end")}`,
    ),
  ],
  contentControl: [`<w:sdt><w:sdtPr><w:tag w:val="name"/></w:sdtPr><w:sdtContent>${plain}</w:sdtContent></w:sdt>`],
  smartTag: [paragraph(`<w:smartTag w:element="place">${run("Oslo")}</w:smartTag>`)],
  insertion: [paragraph(`<w:ins ${byAda}>${run("New")}</w:ins>`)],
  deletion: [paragraph(`<w:del ${byAda}><w:r><w:delText>Old</w:delText></w:r></w:del>`)],
  tracking: ["", { settings: "<w:trackRevisions/>" }],
  equation: [paragraph(`<m:oMath xmlns:m="${schemas}/officeDocument/2006/math"><m:r><m:t>x=1</m:t></m:r></m:oMath>`)],
  image: [shape('<v:imagedata r:id="image"/>')],
  textBox: [shape(`<v:textbox><w:txbxContent>${plain}</w:txbxContent></v:textbox>`)],
  style: [
    paragraph(run("Title"), '<w:pStyle w:val="Own"/>'),
    { styles: '<w:style w:type="paragraph" w:styleId="Own"><w:name w:val="Own"/></w:style>' },
  ],
  list: [
    paragraph(run("Item"), '<w:numPr><w:numId w:val="1"/></w:numPr>'),
    {
      numbering:
        '<w:abstractNum w:abstractNumId="0"><w:lvl w:ilvl="0"><w:lvlText w:val="%1."/></w:lvl></w:abstractNum><w:num w:numId="1"><w:abstractNumId w:val="0"/></w:num>',
    },
  ],
  header: ['<w:sectPr><w:headerReference w:type="default" r:id="header"/></w:sectPr>', { header: plain }],
  footer: ['<w:sectPr><w:footerReference w:type="default" r:id="footer"/></w:sectPr>', { footer: plain }],
  footnote: [
    paragraph('<w:r><w:footnoteReference w:id="2"/></w:r>'),
    { footnotes: `<w:footnote w:id="2">${plain}</w:footnote>` },
  ],
  endnote: [
    paragraph('<w:r><w:endnoteReference w:id="2"/></w:r>'),
    { endnotes: `<w:endnote w:id="2">${plain}</w:endnote>` },
  ],
  comment: [
    paragraph('<w:r><w:commentReference w:id="1"/></w:r>'),
    { comments: `<w:comment ${byAda}>${plain}</w:comment>` },
  ],
};

/** Returns the text of an XML part without line breaks and indentation, and its elements. Other parts are hashed. */
function describePart(path: string, part: Uint8Array = Buffer.of()) {
  const counts = new Map<string, number>();
  if (!/\.(xml|rels)$/.test(path) || part.length === 0 || part.includes(0))
    return { counts, text: createHash("sha256").update(part).digest("hex") };
  let [text, isInRun] = ["", false];
  const parser = new SaxesParser({ xmlns: true });
  parser.on("opentag", ({ local }) => {
    counts.set(local, (counts.get(local) ?? 0) + 1);
    isInRun = local === "t";
  });
  parser.on("closetag", () => (isInRun = false));
  parser.on("text", (piece) => (text += isInRun ? piece : piece.trim()));
  parser.write(new TextDecoder().decode(part)).close();
  return { counts, text };
}

/** Returns the text of a document's body. */
export function wordText(document: Uint8Array | undefined): string {
  return document === undefined ? "" : describePart(".xml", unzipSync(document)["word/document.xml"]).text;
}

/** Lists the elements, text and binary parts of a document that were lost when `typed` was added to it. */
export function lossesOf(original: Uint8Array, saved: Uint8Array, typed: string): string[] {
  const savedParts = unzipSync(saved);
  return Object.entries(unzipSync(original)).flatMap(([path, part]) => {
    const [before, after] = [describePart(path, part), describePart(path, savedParts[path])];
    const lost = [...before.counts]
      .filter(([name, count]) => (after.counts.get(name) ?? 0) < count)
      .map(([name]) => name);
    if (after.text.replace(typed, "") !== before.text) lost.push("content");
    return lost.map((what) => `${path}: ${what}`);
  });
}

/** The editable pages, once they have the focus. */
export function focusedPages(page: Page): Locator {
  return page.frameLocator("iframe:not([inert])").locator("[contenteditable=true]:focus");
}

/** Waits until the editor shows a status, such as "Saved". */
export function untilStatus(page: Page, status: string | RegExp): Promise<void> {
  return page.getByRole("status").getByText(status, { exact: true }).waitFor({ timeout: 60_000 });
}

/** Types at the caret, and presses Ctrl+S. */
export async function typeAndSave(page: Page, text: string): Promise<void> {
  await focusedPages(page).waitFor();
  await page.keyboard.type(text);
  await untilStatus(page, /Saving…|Not saved/);
  await page.keyboard.press("Control+s");
}

/** Reads the text of OpenDocument files. Source: OASIS OpenDocument 1.3, part 3. */
import type { TextCollector } from "../core/document-text.ts";
import { DecodeFailure } from "../decoders/source-file.ts";
import { names, prefixed, textHandler, type MarkupHandler, type Vocabulary } from "./markup.ts";
import type { ZippedParts } from "./zipped-parts.ts";

const notShown = names("tracked-changes ruby-text note-citation binary-data creator creator-initials page-number");
const repeatsMax = 64;

const openDocument: Vocabulary = {
  texts: names("p h"),
  isSkipped: (name) => notShown.has(name),
  paragraphs: names("p h table annotation"),
  lines: names("line-break table-row"),
  cells: names("table-cell covered-table-cell"),
  signs: new Map(Object.entries({ tab: "\t", s: " " })),
  collapsesSpace: true,
};

/** Writes the text of a zipped OpenDocument file. Errors: `DecodeFailure`. */
export async function readOpenDocument(parts: ZippedParts): Promise<void> {
  await parts.parse("content.xml", openDocumentHandler(parts.collector));
  parts.collector.beginSection("notes");
  // Each chart or other embedded object is stored as a separate document in its own folder.
  for (const { path } of parts.zip.entries.filter(({ path }) => path.endsWith("/content.xml")))
    await parts.parse(path, textHandler(openDocument, parts.collector));
  // `styles.xml` has the headers and footers. In sheets and slides they are mostly placeholders, so they are skipped.
  const type = parts.zip.find("mimetype");
  if (type === undefined || Buffer.from(await parts.zip.read(type, 1024)).includes(".text"))
    await parts.parse("styles.xml", textHandler(openDocument, parts.collector));
}

/** Throws a `DecodeFailure` if the file has a password. */
export async function refuseEncryptedOpenDocument(parts: ZippedParts): Promise<void> {
  if ((await parts.elements("META-INF/manifest.xml", "encryption-data")).length > 0)
    throw new DecodeFailure("locked", "the document is encrypted");
}

/** Writes the text of `content.xml`, or of a flat file, with a section for each sheet and slide. */
export function openDocumentHandler(collector: TextCollector): MarkupHandler {
  const cell = { text: "", value: "", repeats: 1 };
  let [isSpreadsheet, slideCount] = [false, 0];
  const handler = textHandler(openDocument, {
    write(text) {
      if (cell.repeats > 1 || cell.value !== "") cell.text += text;
      collector.write(text);
    },
    separate(separator) {
      if (separator === "space" && cell.text !== "") cell.text += " ";
      collector.separate(separator);
    },
  });
  return {
    text: handler.text,
    open(name, attributes) {
      isSpreadsheet ||= name === "spreadsheet";
      if (name === "table" && isSpreadsheet) collector.beginSection("sheet", prefixed(attributes, "name"));
      if (name === "page") collector.beginSection("slide", String(++slideCount));
      if (openDocument.cells.has(name)) {
        cell.value = prefixed(attributes, "value") ?? "";
        cell.repeats = Math.min(Number(prefixed(attributes, "number-columns-repeated") ?? 1), repeatsMax);
      }
      // A `date` element without attributes is the time of a comment, and should not be part of the text. It is passed
      // on as `creator`, which the handler skips.
      handler.open(name === "date" && Object.keys(attributes).length === 0 ? "creator" : name, attributes);
    },
    close(name) {
      handler.close(name);
      if (!openDocument.cells.has(name)) return;
      if (cell.value !== "" && cell.value !== cell.text.trim()) collector.addHiddenWord(cell.value);
      // Identical adjacent cells are stored once, with a repeat count.
      for (; cell.repeats > 1; cell.repeats--) {
        collector.write(cell.text.trim());
        collector.separate("cell");
      }
      Object.assign(cell, { text: "", value: "" });
    },
  };
}

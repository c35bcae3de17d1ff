/** Excel files. Source: ECMA-376, part 1, section 18. */
import * as sheetJs from "@e965/xlsx";
import { textLengthMax, type TextCollector } from "../core/document-text.ts";
import { prefixed, type Attributes, type MarkupHandler } from "./markup.ts";
import { readAttachedParts, relationshipsOf, unescapeOffice } from "./office-parts.ts";
import type { ZippedParts } from "./zipped-parts.ts";

const numberFormats = sheetJs.SSF as {
  format(format: string | number, value: number, options: { readonly date1904: boolean }): string;
  is_date(format: string): boolean;
  get_table(): Readonly<Record<number, string>>;
};
/** The built-in date format that depends on the reader's locale. It is shown as in ISO 8601. */
const localDate = { id: 14, code: "yyyy-mm-dd" };
/**
 * The maximum total length of the shared strings that are kept. It is higher than the limit for the displayed text,
 * because shared strings are not necessarily stored in cell order.
 */
const sharedLengthMax = 16 * textLengthMax;
const skippedCellsMax = 64;

interface Workbook {
  readonly strings: readonly string[];
  /** The number format for each cell style index: either a format code or the id of a built-in format. */
  readonly formats: readonly (string | number)[];
  readonly date1904: boolean;
}

/**
 * Writes the text of an XLSX file, including hidden rows and sheets. The file is streamed, so even a huge file yields
 * the text at its start.
 */
export async function readWorkbook(parts: ZippedParts, main: string): Promise<void> {
  const relationships = await relationshipsOf(parts, main);
  const pathOf = (wanted: string): string => relationships.find(({ type }) => type === wanted)?.path ?? "";
  const workbook = {
    strings: await readSharedStrings(parts, pathOf("sharedStrings")),
    formats: await readFormats(parts, pathOf("styles")),
    date1904: (await parts.elements(main, "workbookPr")).some(
      ({ date1904 }) => date1904 === "1" || date1904 === "true",
    ),
  };
  const pathById = new Map(relationships.map(({ id, path }) => [id, path]));
  const seen = new Set<string>();
  for (const sheet of await parts.elements(main, "sheet")) {
    const path = pathById.get(prefixed(sheet, "id") ?? "");
    parts.collector.beginSection("sheet", unescapeOffice(sheet["name"] ?? ""));
    if (path === undefined) continue;
    await parts.parse(path, sheetHandler(workbook, parts.collector));
    parts.collector.separate("paragraph");
    await readAttachedParts(parts, path, seen);
  }
}

/**
 * Returns a handler that collects the text inside each element whose name matches `wanted`, and passes it to `onEnd`.
 * Formulas and furigana (Japanese reading aids) are skipped.
 */
function valueHandler(wanted: RegExp, onEnd: (name: string, text: string) => void): Required<MarkupHandler> {
  let [value, isInText, isInFurigana] = ["", false, false];
  const isText = (name: string): boolean => name === "t" || name === "v" || /^\w+(Header|Footer)$/.test(name);
  return {
    open(name) {
      if (wanted.test(name)) value = "";
      isInFurigana ||= name === "rPh";
      isInText = !isInFurigana && isText(name);
    },
    text(text) {
      if (isInText) value += text;
    },
    close(name) {
      isInText = false;
      isInFurigana &&= name !== "rPh";
      if (wanted.test(name)) onEnd(name, unescapeOffice(value));
    },
  };
}

async function readSharedStrings(parts: ZippedParts, path: string): Promise<readonly string[]> {
  const strings: string[] = [];
  let leftLength = sharedLengthMax;
  const keep = (_: string, text: string): void => {
    leftLength -= text.length + 1;
    if (leftLength > 0) strings.push(text);
    else parts.collector.isTruncated = true;
  };
  await parts.parse(path, valueHandler(/^si$/, keep));
  return strings;
}

async function readFormats(parts: ZippedParts, path: string): Promise<Workbook["formats"]> {
  const codeById = new Map([[localDate.id, localDate.code]]);
  const formats: (string | number)[] = [];
  let isInCellStyles = false;
  await parts.parse(path, {
    open(name, { numFmtId = "0", formatCode = "General" }) {
      isInCellStyles ||= name === "cellXfs";
      if (name === "numFmt") codeById.set(Number(numFmtId), formatCode);
      if (name === "xf" && isInCellStyles) formats.push(codeById.get(Number(numFmtId)) ?? Number(numFmtId));
    },
    close(name) {
      if (name === "cellXfs") isInCellStyles = false;
    },
  });
  return formats;
}

function sheetHandler(workbook: Workbook, collector: TextCollector): MarkupHandler {
  let cell: Attributes = {};
  let column = 0;
  const values = valueHandler(/^(c|(odd|even|first)(Header|Footer))$/, (name, value) => {
    if (name !== "c") {
      collector.separate("paragraph");
      return collector.write(textOfHeader(value));
    }
    // Empty cells are not stored, so a cell's reference says how many were skipped.
    const ownColumn = cell["r"] === undefined ? column : sheetJs.utils.decode_cell(cell["r"]).c;
    for (let count = 0; count < Math.min(ownColumn - column, skippedCellsMax); count++) collector.separate("cell");
    column = ownColumn + 1;
    const type = cell["t"] ?? "n";
    if (value === "") collector.separate("cell");
    else if (type === "s") writeCell(collector, workbook.strings[Number(value)] ?? "");
    else if (type === "b") writeCell(collector, value === "1" ? "TRUE" : "FALSE");
    else if (type !== "n") writeCell(collector, value);
    else writeNumber(collector, Number(value), { ...workbook, format: workbook.formats[Number(cell["s"] ?? 0)] ?? 0 });
  });
  return {
    ...values,
    open(name, attributes) {
      if (name === "c") cell = attributes;
      if (name === "row") {
        column = 0;
        collector.separate("line");
      }
      values.open(name, attributes);
    },
  };
}

/**
 * Removes the codes for font, colour, size, position and fields from a header or footer. Each code begins with an
 * ampersand, so a literal ampersand is stored twice.
 */
function textOfHeader(header: string): string {
  return header.replaceAll(/&(&|"[^"]*"|K[\w+-]{6}|\d+|[A-Z])/g, (code) => (code === "&&" ? "&" : " ")).trim();
}

function writeCell(collector: TextCollector, text: string): void {
  collector.write(text.replaceAll(/\s+/g, " ").trim());
  collector.separate("cell");
}

/**
 * Writes a number in the format that Excel would display. Except for dates, the unformatted digits are also made
 * searchable.
 */
function writeNumber(
  collector: TextCollector,
  value: number,
  { format, date1904 }: { readonly format: string | number; readonly date1904: boolean },
): void {
  const plain = String(Number(value.toPrecision(15)));
  let shown = plain;
  try {
    // "General" would show 9783161484100 as 9.78316E+12.
    if (format !== 0 && format !== "General") shown = numberFormats.format(format, value, { date1904 });
  } catch {
    // If the library does not support the format, the plain number is shown.
  }
  writeCell(collector, shown);
  if (shown !== plain && !isDateFormat(format)) collector.addHiddenWord(plain);
}

function isDateFormat(format: string | number): boolean {
  const code = typeof format === "string" ? format : numberFormats.get_table()[format];
  return code !== undefined && numberFormats.is_date(code);
}

/** Writes the text of an XLS or XLSB file. Errors from SheetJS are passed on. */
export async function readBinaryWorkbook(bytes: Uint8Array, collector: TextCollector): Promise<void> {
  sheetJs.set_cptable(await import("@e965/xlsx/dist/cpexcel.full.mjs"));
  const wanted = { cellFormula: false, cellHTML: false, cellText: false, cellNF: true };
  const workbook = sheetJs.read(Buffer.from(bytes), { ...wanted, dense: true, dateNF: localDate.code });
  const date1904 = workbook.Workbook?.WBProps?.date1904 === true;
  for (const name of workbook.SheetNames) {
    collector.beginSection("sheet", name);
    const comments: string[] = [];
    const rows = (workbook.Sheets[name]?.["!data"] ?? []) as (readonly (sheetJs.CellObject | undefined)[])[];
    for (const row of Object.values(rows)) {
      if (!collector.wantsMore()) return;
      collector.separate("line");
      for (const cell of row) {
        writeBinaryCell(collector, cell, date1904);
        comments.push(...(cell?.c ?? []).map(({ t }) => t ?? ""));
      }
    }
    collector.separate("paragraph");
    collector.write(comments.join("\n\n"));
  }
}

function writeBinaryCell(collector: TextCollector, cell: sheetJs.CellObject | undefined, date1904: boolean): void {
  switch (cell?.t) {
    case "n": {
      const format = cell.z === "m/d/yy" ? localDate.code : (cell.z ?? 0);
      return writeNumber(collector, Number(cell.v), { format, date1904 });
    }
    case "b":
      return writeCell(collector, cell.v === true ? "TRUE" : "FALSE");
    case "s":
      return writeCell(collector, String(cell.v));
    default:
      return writeCell(collector, "");
  }
}

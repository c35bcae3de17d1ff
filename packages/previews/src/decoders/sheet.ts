/**
 * Draws the top left corner of a workbook's first sheet, with its values, fonts and fills. This is done here because
 * the Office library can draw sheets only in a browser.
 */
import { SSF } from "@e965/xlsx";
import { createCanvas, type Canvas, type SKRSContext2D } from "@napi-rs/canvas";
import { materializeXlsxWorkbookIndex, materializeXlsxWorksheet } from "@silurus/ooxml/node";

type Workbook = Awaited<ReturnType<typeof materializeXlsxWorkbookIndex>>;
type Sheet = Awaited<ReturnType<typeof materializeXlsxWorksheet>>;
type Cell = Sheet["rows"][number]["cells"][number];

/** The size of the part of the sheet that is shown, in pixels at 100 % zoom. */
const shown = { widthPx: 560, heightPx: 720 };
/**
 * The maximum number of rows or columns to examine. This limit is needed because hidden rows and columns take up no
 * space, so the size of the drawing does not limit their number.
 */
const linesMax = 200;
const sheetsTriedMax = 3;
const indentShareByAlignment: Readonly<Record<string, number>> = { center: 0.5, right: 1 };
const [pxPerPt, pxPerCharacter, paddingPx] = [4 / 3, 7, 3];

/** Draws the first visible sheet that has values. Returns undefined if the first few are all empty. */
export async function drawSheet(bytes: Uint8Array, sidePx: number): Promise<Canvas | undefined> {
  const workbook = await materializeXlsxWorkbookIndex(bytes);
  const visible = workbook.workbook.sheets.flatMap(({ visibility }, index) => (visibility === undefined ? index : []));
  for (const index of visible.slice(0, sheetsTriedMax)) {
    const sheet = await materializeXlsxWorksheet(bytes, index);
    const filled = sheet.rows.flatMap(({ cells }) => cells).filter(({ value }) => value.type !== "empty");
    if (filled.length > 0) return drawCells({ workbook, sheet, filled }, sidePx / shown.heightPx);
  }
  return undefined;
}

interface Drawn {
  readonly workbook: Workbook;
  readonly sheet: Sheet;
  /** The cells that have a value. */
  readonly filled: readonly Cell[];
}

function drawCells({ workbook, sheet, filled }: Drawn, scale: number): Canvas {
  const canvas = createCanvas(Math.round(shown.widthPx * scale), Math.round(shown.heightPx * scale));
  const pen = canvas.getContext("2d");
  pen.scale(scale, scale);
  const firstOf = (side: "col" | "row"): number =>
    filled.reduce((first, cell) => Math.min(first, cell[side]), Infinity);
  const columns = edgesOf(firstOf("col"), (col) => widthOf(sheet, col) * pxPerCharacter);
  const rows = edgesOf(firstOf("row"), (row) => (sheet.rowHeights[row] ?? sheet.defaultRowHeight) * pxPerPt);
  pen.fillStyle = "#d9d9d9";
  for (const x of columns.values()) pen.fillRect(x - 0.5, 0, 1, shown.heightPx);
  for (const y of rows.values()) pen.fillRect(0, y - 0.5, shown.widthPx, 1);
  const boxOf = ({ col, row }: Cell, endCol = col + 1): Box | undefined => {
    const [left, top, bottom] = [columns.get(col), rows.get(row), rows.get(row + 1)];
    if (left === undefined || top === undefined || bottom === undefined) return undefined;
    return [left, top, (columns.get(endCol) ?? shown.widthPx) - left, bottom - top];
  };
  for (const cell of sheet.rows.flatMap(({ cells }) => cells)) {
    const [box, fill] = [boxOf(cell), workbook.styles.fills[styleOf(workbook, cell)?.fillId ?? 0]];
    if (box === undefined || fill?.patternType !== "solid" || fill.fgColor === null) continue;
    pen.fillStyle = fill.fgColor;
    pen.fillRect(...box);
  }
  for (const [index, cell] of filled.entries()) {
    // Long text overflows into the empty cells to its right.
    const next = filled[index + 1];
    const [box, room] = [boxOf(cell), boxOf(cell, next?.row === cell.row ? next.col : Infinity)];
    if (box !== undefined && room !== undefined && hasWidth(box)) drawValue(pen, { workbook, cell, box, room });
  }
  return canvas;
}

type Box = readonly [left: number, top: number, width: number, height: number];

const hasWidth = ([, , width]: Box): boolean => width > 0;

/** Returns the position at which each row or column begins, by row or column number. */
function edgesOf(first: number, sizePxOf: (line: number) => number): ReadonlyMap<number, number> {
  const edges = new Map<number, number>();
  for (let line = first, atPx = 0; edges.size < linesMax; atPx += sizePxOf(line), line++) {
    edges.set(line, atPx);
    if (atPx > shown.heightPx) break;
  }
  return edges;
}

/** Returns the width of a column, in characters. */
function widthOf({ colWidths, colWidthRanges, defaultColWidth }: Sheet, col: number): number {
  return (
    colWidths[col] ?? colWidthRanges?.findLast(({ min, max }) => min <= col && col <= max)?.width ?? defaultColWidth
  );
}

function styleOf({ styles }: Workbook, cell: Cell) {
  return styles.cellXfs[cell.styleIndex ?? 0];
}

function drawValue(
  pen: SKRSContext2D,
  { workbook, cell, box, room }: { readonly workbook: Workbook; readonly cell: Cell } & Record<"box" | "room", Box>,
): void {
  const style = styleOf(workbook, cell);
  const font = workbook.styles.fonts[style?.fontId ?? 0];
  const [left, top, width, height] = box;
  const text = textOf(workbook, cell).slice(0, 200).replaceAll(/\s+/g, " ");
  pen.save();
  pen.beginPath();
  pen.rect(...room);
  pen.clip();
  const weight = `${font?.italic === true ? "italic " : ""}${font?.bold === true ? "bold " : ""}`;
  pen.font = `${weight}${(font?.size ?? 11) * pxPerPt * 0.9}px Carlito, Arial, "Liberation Sans", "DejaVu Sans", sans-serif`;
  pen.fillStyle = font?.color ?? "black";
  pen.textBaseline = "bottom";
  const align = style?.alignH ?? (cell.value.type === "number" ? "right" : "left");
  const freePx = Math.max(0, width - 2 * paddingPx - pen.measureText(text).width);
  const indentPx = freePx * (indentShareByAlignment[align] ?? 0);
  pen.fillText(text, left + paddingPx + indentPx, top + height - 2);
  pen.restore();
}

function textOf(workbook: Workbook, cell: Cell): string {
  const { value } = cell;
  if (value.type === "text") return value.text;
  if (value.type === "shared") return workbook.sharedStrings[value.si]?.text ?? "";
  if (value.type === "bool") return value.bool ? "TRUE" : "FALSE";
  if (value.type !== "number") return value.type === "error" ? value.error : "";
  const id = styleOf(workbook, cell)?.numFmtId ?? 0;
  const format = workbook.styles.numFmts.find(({ numFmtId }) => numFmtId === id)?.formatCode ?? id;
  try {
    const formats = SSF as { format(format: string | number, value: number, options: object): string };
    return formats.format(format, value.number, { date1904: workbook.workbook.date1904 });
  } catch {
    // The library does not know this number format.
    return String(value.number);
  }
}

/**
 * Describes how entries are arranged in lines. All lines have the same height, so positions can be computed without
 * measuring any elements.
 */
export interface GridLayout {
  readonly columns: number;
  readonly lineHeightPx: number;
}

const gapPx = 4;
/** The minimum width of a cell, and the spacing around and below its thumbnail. */
const sizes = {
  large: { cellWidthMinPx: 250, paddingPx: 16, belowPx: 68, edgePx: 24 },
  wide: { cellWidthMinPx: 178, paddingPx: 16, belowPx: 68, edgePx: 24 },
  phone: { cellWidthMinPx: 178, paddingPx: 12, belowPx: 62, edgePx: 16 },
} as const;

/** Returns the layout with one entry per line. `hasNotes` adds space for a second line of text below each name. */
export function listLayout(isNarrow: boolean, hasNotes = false): GridLayout {
  return { columns: 1, lineHeightPx: isNarrow ? 60 : hasNotes ? 52 : 40 };
}

/** Returns the layout for 4:3 thumbnails, at least two per line, in a scrolling area that is `widthPx` wide. */
export function cellLayout(widthPx: number, size: keyof typeof sizes): GridLayout {
  const { cellWidthMinPx, paddingPx, belowPx, edgePx } = sizes[size];
  const innerPx = Math.max(0, widthPx - edgePx);
  const columns = Math.max(2, Math.floor((innerPx + gapPx) / (cellWidthMinPx + gapPx)));
  const cellPx = (innerPx - gapPx * (columns - 1)) / columns;
  return { columns, lineHeightPx: Math.round(((cellPx - paddingPx) * 3) / 4) + belowPx };
}

/** A rectangle in pixels, relative to the top left corner of the first row. */
export interface Box {
  readonly left: number;
  readonly top: number;
  readonly width: number;
  readonly height: number;
}

/** The rows that a box touches, in order. The margins beside a list count as part of its rows. */
export function rowsInBox(
  { columns, lineHeightPx }: GridLayout,
  { widthPx, count }: { readonly widthPx: number; readonly count: number },
  box: Box,
): number[] {
  const columnAt = (x: number) => (columns === 1 ? 0 : Math.floor((x / widthPx) * columns));
  const lastColumn = Math.min(columns - 1, columnAt(box.left + box.width));
  const rows: number[] = [];
  for (let line = Math.max(0, Math.floor(box.top / lineHeightPx)); line * lineHeightPx <= box.top + box.height; line++)
    for (let column = Math.max(0, columnAt(box.left)); column <= lastColumn; column++)
      rows.push(line * columns + column);
  return rows.filter((row) => row < count);
}

/** Arrangement of entries in lines of equal height, so that positions can be computed without measuring. */
export interface GridLayout {
  readonly columns: number;
  readonly lineHeightPx: number;
}

const cellWidthMinPx = 178;
const gapPx = 4;
/** Spacing around and below the picture in a cell. */
const sizes = {
  wide: { paddingPx: 16, belowPx: 68, edgePx: 24 },
  phone: { paddingPx: 12, belowPx: 62, edgePx: 16 },
} as const;

/** One entry per line. `hasNotes`: a second line of text is below each name. */
export function listLayout(isNarrow: boolean, hasNotes = false): GridLayout {
  return { columns: 1, lineHeightPx: isNarrow ? 60 : hasNotes ? 52 : 40 };
}

/** Pictures with a ratio of 4:3, at least two per line. `widthPx`: width of the scrolling area. */
export function cellLayout(widthPx: number, size: keyof typeof sizes): GridLayout {
  const { paddingPx, belowPx, edgePx } = sizes[size];
  const innerPx = Math.max(0, widthPx - edgePx);
  const columns = Math.max(2, Math.floor((innerPx + gapPx) / (cellWidthMinPx + gapPx)));
  const cellPx = (innerPx - gapPx * (columns - 1)) / columns;
  return { columns, lineHeightPx: Math.round(((cellPx - paddingPx) * 3) / 4) + belowPx };
}

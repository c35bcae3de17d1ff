export interface Column {
  readonly widthCh: number;
  readonly isNumeric: boolean;
}

const sampledRows = 200;
const widthMinCh = 6;
const widthMaxCh = 48;
const numberPattern = /^-?[\d\s.,']+\s?[%€$£]?$/;

/** Determines the width and alignment of each column from the first rows. */
export function columnsOf(rows: readonly (readonly string[])[]): Column[] {
  const sample = rows.slice(0, sampledRows);
  const count = sample.reduce((most, row) => Math.max(most, row.length), 0);
  return Array.from({ length: count }, (_, column) => {
    const values = sample.map((row) => row[column] ?? "");
    const longest = values.reduce((most, value) => Math.max(most, value.length), 0);
    const filled = values.slice(1).filter((value) => value !== "");
    return {
      widthCh: Math.min(widthMaxCh, Math.max(widthMinCh, longest + 4)),
      isNumeric: filled.length > 0 && filled.every((value) => numberPattern.test(value)),
    };
  });
}

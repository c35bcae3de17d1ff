import Papa from "papaparse";

/**
 * The candidate column separators. If two fit a file equally well, the earlier one is chosen. The comma comes last,
 * because it also occurs in decimal numbers such as "3,50".
 */
const separators = ["\t", ";", "|", ","];
const sampledRows = 50;
const sampledCharacters = 100_000;

/** Excel can declare the separator in a first line such as "sep=;". */
const separatorLine = /^"?sep=(.)"?[,;\t]*\n/i;

/**
 * Parses a CSV or TSV file whose lines end with "\n". It uses the separator that the file declares, or else detects
 * one.
 */
export function parseTable(text: string): string[][] {
  const [line = "", named] = separatorLine.exec(text) ?? [];
  const body = text.slice(line.length);
  return parse(body, named ?? bestSeparator(body.slice(0, sampledCharacters)));
}

function parse(text: string, delimiter: string, preview = 0): string[][] {
  const options = { delimiter, newline: "\n", skipEmptyLines: true, preview } as const;
  const { data, errors } = Papa.parse<string[]>(text, options);
  // Many apps write TSV files without quoting. In such a file, a value that begins with a quotation mark would absorb
  // the following rows, so the file is parsed again without quote handling.
  const isUnquoted = delimiter === "\t" && errors.some(({ type }) => type === "Quotes");
  return isUnquoted ? Papa.parse<string[]>(text, { ...options, fastMode: true }).data : data;
}

/**
 * Returns the separator that yields the most rows with the same number of columns, ignoring rows with a single column.
 */
function bestSeparator(text: string): string {
  const fits = separators.map((separator) => {
    const widths = parse(text, separator, sampledRows).map((row) => row.length);
    const alike = Map.groupBy(widths, (width) => width);
    alike.delete(1);
    return Math.max(0, ...Array.from(alike.values(), (rows) => rows.length));
  });
  return separators[fits.indexOf(Math.max(...fits))] ?? ",";
}

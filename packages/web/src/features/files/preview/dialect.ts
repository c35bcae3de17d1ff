import Papa from "papaparse";

/** Of two that fit equally, the earlier wins: commas are also in numbers such as "3,50". */
const separators = ["\t", ";", "|", ","];
const sampledRows = 50;

/** Excel's way to name the separator, in a line of its own. */
const separatorLine = /^"?sep=(.)"?[,;\t]*\n/i;

/** The rows of a CSV or TSV file whose lines end with "\n". The separator is the one that it names, or that fits best. */
export function parseTable(text: string): string[][] {
  const [line = "", named] = separatorLine.exec(text) ?? [];
  const body = text.slice(line.length);
  return parse(body, named ?? bestSeparator(body.slice(0, 100_000)));
}

function parse(text: string, delimiter: string, preview = 0): string[][] {
  const options = { delimiter, newline: "\n", skipEmptyLines: true, preview } as const;
  const { data, errors } = Papa.parse<string[]>(text, options);
  // Many programs write tabs and never quote. A value that begins with a quotation mark would swallow the next rows.
  const isUnquoted = delimiter === "\t" && errors.some(({ type }) => type === "Quotes");
  return isUnquoted ? Papa.parse<string[]>(text, { ...options, fastMode: true }).data : data;
}

/** The one that gives the most rows with the same number of columns, at least two. */
function bestSeparator(text: string): string {
  const fits = separators.map((separator) => {
    const widths = parse(text, separator, sampledRows).map((row) => row.length);
    const alike = Map.groupBy(widths, (width) => width);
    alike.delete(1);
    return Math.max(0, ...Array.from(alike.values(), (rows) => rows.length));
  });
  return separators[fits.indexOf(Math.max(...fits))] ?? ",";
}

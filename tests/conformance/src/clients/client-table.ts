/** Reads and writes the tables in docs/reference/tested-clients.md. */
import { readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { clientsByTable } from "./all-clients.ts";

/** The heading above a table. */
export type TableHeading = keyof typeof clientsByTable;

const pageFile = path.resolve(import.meta.dirname, "../../../../docs/reference/tested-clients.md");

/** Captures the text from the heading to the end of the table's header, and then the table's rows. */
function tablePattern(heading: TableHeading): RegExp {
  return new RegExp(String.raw`(## ${heading}\n[^#]*?\|---\|\n)((?:\|.*\n)*)`);
}

export interface ClientRow {
  readonly name: string;
  readonly version: string;
  /** The names of the client's checks that passed, separated by "; ". */
  readonly works: string;
}

export async function readClientTable(heading: TableHeading): Promise<readonly ClientRow[]> {
  const lines =
    tablePattern(heading)
      .exec(await readFile(pageFile, "utf8"))?.[2]
      ?.match(/.+/g) ?? [];
  return lines.map((line) => {
    const [, name = "", version = "", works = ""] = line.split("|").map((cell) => cell.trim());
    return { name, version, works };
  });
}

/** Replaces the rows of the clients in `tested`, and keeps the rows of all other clients. */
export async function writeClientTable(heading: TableHeading, tested: readonly ClientRow[]): Promise<void> {
  const known = [...tested, ...(await readClientTable(heading))];
  const rows = clientsByTable[heading].flatMap(({ name }) => known.find((row) => row.name === name) ?? []);
  const lines = rows.map(({ name, version, works }) => `| ${name} | ${version} | ${works} |\n`);
  const page = await readFile(pageFile, "utf8");
  await writeFile(
    pageFile,
    page.replace(tablePattern(heading), (_table, header: string) => header + lines.join("")),
  );
}

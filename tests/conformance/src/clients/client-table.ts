/** The tables of clients in docs/how-to. */
import { readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { clientsByGuide } from "./all-clients.ts";

export type Guide = keyof typeof clientsByGuide;

const fileOf = (guide: Guide): string => path.resolve(import.meta.dirname, "../../../../docs/how-to", guide);
const table = /(?<=^\| client \| version \| what works \|\n\|---\|---\|---\|\n)(?:\|.*\n)*/m;

export interface ClientRow {
  readonly name: string;
  readonly version: string;
  /** The names of its checks that passed, with "; " between them. */
  readonly works: string;
}

export async function readClientTable(guide: Guide): Promise<readonly ClientRow[]> {
  const lines = table.exec(await readFile(fileOf(guide), "utf8"))?.[0].match(/.+/g) ?? [];
  return lines.map((line) => {
    const [, name = "", version = "", works = ""] = line.split("|").map((cell) => cell.trim());
    return { name, version, works };
  });
}

/** Replaces these rows. Those of clients that were not tried stay. */
export async function writeClientTable(guide: Guide, tried: readonly ClientRow[]): Promise<void> {
  const known = [...tried, ...(await readClientTable(guide))];
  const rows = clientsByGuide[guide].flatMap(({ name }) => known.find((row) => row.name === name) ?? []);
  const lines = rows.map(({ name, version, works }) => `| ${name} | ${version} | ${works} |\n`);
  await writeFile(
    fileOf(guide),
    (await readFile(fileOf(guide), "utf8")).replace(table, () => lines.join("")),
  );
}

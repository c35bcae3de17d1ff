/** Reads the structures that Word, Excel and PowerPoint files have in common. Source: ECMA-376, parts 1 and 2. */
import path from "node:path";
import { names, textHandler, type TextOutput, type Vocabulary } from "./markup.ts";
import { resolvePart, type ZippedParts } from "./zipped-parts.ts";

export interface Relationship {
  readonly id: string;
  /** The last segment of the relationship's type URI, such as "header". */
  readonly type: string;
  readonly path: string;
}

/** Returns the parts to which the part `from` refers. Pass "" for the relationships of the package itself. */
export async function relationshipsOf(parts: ZippedParts, from: string): Promise<readonly Relationship[]> {
  const list = path.posix.join(path.posix.dirname(from), "_rels", `${path.posix.basename(from)}.rels`);
  return (await parts.elements(list, "Relationship"))
    .filter(({ TargetMode }) => TargetMode !== "External")
    .map(({ Id = "", Type = "", Target = "" }) => ({
      id: Id,
      type: path.posix.basename(Type),
      path: resolvePart(from, Target),
    }));
}

/** Skipped elements: fallbacks for older programs, deleted and moved text, furigana, tab stops, and chart formulas. */
const notShown = names("Fallback del moveFrom rPh rt pPr f");

const office: Vocabulary = {
  texts: names("t text v"),
  isSkipped: (name, { type }) => notShown.has(name) || (name === "fld" && type === "slidenum"),
  paragraphs: names("p tbl comment threadedComment cm ser"),
  lines: names("br cr tr tx cat val xVal yVal"),
  cells: names("tc pt"),
  signs: new Map(Object.entries({ tab: "\t", ptab: "\t", noBreakHyphen: "-" })),
  collapsesSpace: false,
};

/** Decodes escapes such as `_x000D_`, which Office uses for characters that XML does not allow. */
export function unescapeOffice(text: string): string {
  return text.replaceAll(/_x([0-9a-f]{4})_/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));
}

/** Writes the text of one part. */
export async function readPart(parts: ZippedParts, partPath: string): Promise<void> {
  const { collector } = parts;
  const output: TextOutput = {
    // In indented XML, the white space between elements is not text.
    write: (text) => collector.write(text.includes("\n") && text.trim() === "" ? "" : unescapeOffice(text)),
    separate: (separator) => collector.separate(separator),
  };
  await parts.parse(partPath, textHandler(office, output));
  collector.separate("paragraph");
}

/** The types of parts that belong to a body, sheet or slide, in the order in which their text is written. */
const attachedTypes = [
  ...names("header footer footnotes endnotes drawing chart chartEx diagramData notesSlide comments threadedComment"),
];

/**
 * Writes the text of the parts that are attached to a body, sheet or slide: headers, notes, charts and comments. Each
 * part is read only once.
 */
export async function readAttachedParts(parts: ZippedParts, from: string, seen: Set<string>): Promise<void> {
  const relationships = await relationshipsOf(parts, from);
  for (const { path: partPath } of attachedTypes.flatMap((wanted) =>
    relationships.filter(({ type }) => type === wanted),
  )) {
    if (seen.has(partPath)) continue;
    seen.add(partPath);
    await readPart(parts, partPath);
    await readAttachedParts(parts, partPath, seen);
  }
}

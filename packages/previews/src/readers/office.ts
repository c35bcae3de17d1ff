import { DecodeFailure, fileInMemory } from "../decoders/source-file.ts";
import type { ReadEmbedded } from "./embedded.ts";
import { prefixed } from "./markup.ts";
import { readAttachedParts, readPart, relationshipsOf } from "./office-parts.ts";
import type { ZippedParts } from "./zipped-parts.ts";

const embeddedBytesMax = 16 * 1024 * 1024;

/** Writes the text of a Word file. `readEmbedded` is called for each HTML, RTF or Word file that is embedded in it. */
export async function readWordDocument(parts: ZippedParts, main: string, readEmbedded: ReadEmbedded): Promise<void> {
  await readPart(parts, main);
  for (const { type, path } of await relationshipsOf(parts, main)) {
    // "aFChunk" is an alternative format chunk: another file that Word shows inline.
    const entry = type === "aFChunk" ? parts.zip.find(path) : undefined;
    if (entry !== undefined && parts.collector.wantsMore())
      await readEmbedded(async () => fileInMemory(path, await parts.zip.read(entry, embeddedBytesMax)));
  }
  parts.collector.beginSection("notes");
  await readAttachedParts(parts, main, new Set());
}

/** Writes the text of a PowerPoint file, in slide show order. */
export async function readPresentation(parts: ZippedParts, main: string): Promise<void> {
  const pathById = new Map((await relationshipsOf(parts, main)).map(({ id, path }) => [id, path]));
  // PowerPoint's sections list the slides a second time, but without a relationship id, so those entries are dropped.
  const ids = (await parts.elements(main, "sldId")).flatMap((slide) => prefixed(slide, "id") ?? []);
  const seen = new Set<string>();
  for (const [index, id] of ids.entries()) {
    const path = pathById.get(id);
    if (path === undefined) continue;
    parts.collector.beginSection("slide", String(index + 1));
    await readPart(parts, path);
    await readAttachedParts(parts, path, seen);
  }
}

/**
 * Returns the main part of an Office file and the file's format, or undefined for other zips. Errors: `DecodeFailure`.
 */
export async function findMainPart(
  parts: ZippedParts,
): Promise<{ readonly path: string; readonly kind: "docx" | "xlsx" | "xlsb" | "pptx" | "vsdx" } | undefined> {
  const relationships = await relationshipsOf(parts, "");
  const drawing = relationships.find(({ type, path }) => type === "document" && path.startsWith("visio/"));
  if (drawing !== undefined) return { path: drawing.path, kind: "vsdx" };
  const path = relationships.find(({ type }) => type === "officeDocument")?.path;
  if (path === undefined) return undefined;
  if (parts.zip.find(path) === undefined) throw new DecodeFailure("damaged", "the main part is missing");
  if (/workbook[^/]*\.bin$/i.test(path)) return { path, kind: "xlsb" };
  if (/^xl\/|workbook/i.test(path)) return { path, kind: "xlsx" };
  return { path, kind: /^ppt\/|presentation/i.test(path) ? "pptx" : "docx" };
}

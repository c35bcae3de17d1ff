import { DecodeFailure } from "../decoders/source-file.ts";
import { html, textHandler } from "./markup.ts";
import { resolvePart, type ZippedParts } from "./zipped-parts.ts";

/**
 * Writes the text of an e-book in reading order, as specified by W3C EPUB 3.3. Throws `DecodeFailure` if the book is
 * encrypted or damaged.
 */
export async function readEpub(parts: ZippedParts): Promise<void> {
  const root = (await parts.elements("META-INF/container.xml", "rootfile"))[0]?.["full-path"] ?? "";
  const items = await parts.elements(root, "item");
  const pathById = new Map(items.map(({ id, href = "" }) => [id, resolvePart(root, href)]));
  const chapters = new Set((await parts.elements(root, "itemref")).flatMap(({ idref }) => pathById.get(idref) ?? []));
  // Books without DRM may list obfuscated fonts here, so only an encrypted chapter counts as locked.
  const encrypted = await parts.elements("META-INF/encryption.xml", "CipherReference");
  if (encrypted.some(({ URI = "" }) => chapters.has(resolvePart("", URI))))
    throw new DecodeFailure("locked", "the book is encrypted");
  // A chapter's `<title>` is not displayed, and often just repeats the title of the book.
  const chapter: typeof html = { ...html, isSkipped: (name, all) => name === "title" || html.isSkipped(name, all) };
  for (const path of chapters) {
    parts.collector.beginSection("chapter");
    await parts.parse(path, textHandler(chapter, parts.collector), "html");
  }
}

import { createItem, parsePo, stringifyPo } from "pofile-ts";
import type { Language } from "../languages.ts";

/**
 * Returns the text of a PO file that has exactly the messages in `filesByMessage`, in that order. Translations and
 * translators' comments are kept. If a message appears more than once in `text`, its last translation is used.
 */
export function updateCatalogue(
  text: string,
  language: Language,
  filesByMessage: ReadonlyMap<string, ReadonlySet<string>>,
): string {
  const translated = parsePo(text).items.filter(({ msgstr, obsolete }) => msgstr[0] && !obsolete);
  const known = new Map(translated.map((item) => [item.msgid, item]));
  const items = Array.from(filesByMessage, ([msgid, files]) => ({
    ...(known.get(msgid) ?? createItem()),
    msgid,
    references: [...files],
  }));
  const headers = { Language: language, "Content-Type": "text/plain; charset=UTF-8" };
  return stringifyPo({ headers, items }, { foldLength: 0 });
}

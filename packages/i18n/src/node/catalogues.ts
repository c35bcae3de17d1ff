import { readFileSync } from "node:fs";
import path from "node:path";
import { parsePo } from "pofile-ts";
import { defaultLanguage, type Language } from "../languages.ts";

/** `web` has the ICU messages of `t` and `tRich`. `server` has the templates of `phrase`. */
export type CatalogueName = "web" | "server";

/** Translations by their English message. */
export type Translations = ReadonlyMap<string, string>;

/** The folder that contains one folder of catalogues for each language except English. */
const localesFolder = path.join(import.meta.dirname, "../../locales");

/** Returns the path of a PO file. */
export function cataloguePath(language: Language, name: CatalogueName): string {
  return path.join(localesFolder, language, `${name}.po`);
}

/** Returns the translations in the text of a PO file. Messages that are untranslated or marked as fuzzy are omitted. */
export function parseTranslations(text: string): Translations {
  const translations = new Map<string, string>();
  for (const { msgid, msgstr, flags, obsolete } of parsePo(text).items) {
    const [translation] = msgstr;
    if (translation && !obsolete && flags["fuzzy"] !== true) translations.set(msgid, translation);
  }
  return translations;
}

/** Reads the translations in a catalogue. The result is empty for English. */
export function readTranslations(language: Language, name: CatalogueName): Translations {
  if (language === defaultLanguage) return new Map();
  return parseTranslations(readFileSync(cataloguePath(language, name), "utf8"));
}

import { formatPhrase, type Phrase } from "@holdfast/base";
import type { Language } from "../languages.ts";
import { readTranslations, type Translations } from "./catalogues.ts";

const loadedCatalogues = new Map<Language, Translations>();

/**
 * Returns the text of a phrase in a language, or in English if the catalogue has no translation. A plain string is
 * returned unchanged. Each catalogue is read once, when it is first needed.
 */
export function translatePhrase(message: Phrase | string, language: Language): string {
  if (typeof message === "string") return message;
  const translations = loadedCatalogues.get(language) ?? readTranslations(language, "server");
  loadedCatalogues.set(language, translations);
  return formatPhrase(withTranslations(message, translations), language);
}

/** Replaces the template of a phrase, and the templates of the phrases among its values, with their translations. */
function withTranslations({ template, values }: Phrase, translations: Translations): Phrase {
  const translatedValues = Object.entries(values).map(
    ([name, value]) => [name, typeof value === "object" ? withTranslations(value, translations) : value] as const,
  );
  return { template: translations.get(template) ?? template, values: Object.fromEntries(translatedValues) };
}

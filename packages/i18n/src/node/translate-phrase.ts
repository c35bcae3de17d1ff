import { formatPhrase, type Phrase } from "@holdfast/base";
import { defaultLanguage, type Language } from "../languages.ts";
import { readTranslations, type Translations } from "./catalogues.ts";

const loadedCatalogues = new Map<Language, Translations>();

/** The placeholders that can hold a size. Other placeholders can hold a name that only looks like a size. */
const sizePlaceholders = new Set(["size", "needed", "free", "used", "quota", "limit"]);
/** Matches the sizes that `formatBytes` and `distinctBytesFormat` write, such as "5.5 MB" and "5,499,999 bytes". */
const sizePattern = /^(?<digits>[\d,]+(?<decimal>\.\d)?) (?<unit>[kMGTP]B|bytes)$/;

/**
 * Returns the text of a phrase in a language, or in English if the catalogue has no translation. A plain string is
 * returned unchanged. Each catalogue is read once, when it is first needed.
 */
export function translatePhrase(message: Phrase | string, language: Language): string {
  if (typeof message === "string") return message;
  const translations = loadedCatalogues.get(language) ?? readTranslations(language, "server");
  loadedCatalogues.set(language, translations);
  return formatPhrase(withTranslations(message, translations, language), language);
}

/**
 * Translates the template of a phrase and of any phrases nested in it. Sizes are converted to the language's number
 * format.
 */
function withTranslations({ template, values }: Phrase, translations: Translations, language: Language): Phrase {
  const translatedValues = Object.entries(values).map(([name, value]) => {
    if (typeof value === "object") return [name, withTranslations(value, translations, language)] as const;
    return [name, typeof value === "string" && sizePlaceholders.has(name) ? sizeIn(language, value) : value] as const;
  });
  return { template: translations.get(template) ?? template, values: Object.fromEntries(translatedValues) };
}

/** Rewrites an English size in the number format of a language. Any other text is returned unchanged. */
function sizeIn(language: Language, text: string): string {
  const { digits, decimal, unit } = sizePattern.exec(text)?.groups ?? {};
  if (language === defaultLanguage || digits === undefined || unit === undefined) return text;
  const minimumFractionDigits = decimal === undefined ? 0 : 1;
  const amount = Number(digits.replaceAll(",", "")).toLocaleString(language, { minimumFractionDigits });
  return `${amount} ${unit === "bytes" ? "B" : unit}`;
}

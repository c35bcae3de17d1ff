/** The languages that users can choose. Messages are written in English, and every other language has catalogues. */
export const languages = ["en", "de", "es"] as const;

export type Language = (typeof languages)[number];

/** The language of the source code, which is also used when no other language matches. */
export const defaultLanguage = "en" satisfies Language;

/** The name of each language in that language, for the language selector. */
export const languageNames: Readonly<Record<Language, string>> = { en: "English", de: "Deutsch", es: "Español" };

/** The cookie that overrides the browser's preferred languages. Its value is a `Language`. */
export const languageCookie = "holdfast-language";

/** Returns whether Holdfast is available in the language with this code. */
export function isLanguage(code: string | undefined): code is Language {
  return languages.some((language) => language === code);
}

/** The `Cookie` and `Accept-Language` headers of a request. */
export interface LanguageHeaders {
  readonly cookie?: string | null | undefined;
  readonly acceptLanguage?: string | null | undefined;
}

/** Returns the language for a request: the language in the cookie, or else the browser's best match, or else English. */
export function chooseLanguage({ cookie, acceptLanguage }: LanguageHeaders): Language {
  const candidates = [languageInCookie(cookie), ...acceptedLanguages(acceptLanguage ?? "")];
  return candidates.find(isLanguage) ?? defaultLanguage;
}

const cookiePattern = new RegExp(`(?:^|;) *${languageCookie}=([^;]*)`);

/** Returns the value of the language cookie in a `Cookie` header, without checking that it is a known language. */
export function languageInCookie(cookie: LanguageHeaders["cookie"]): string | undefined {
  return cookiePattern.exec(cookie ?? "")?.[1]?.trim();
}

/** Returns the language codes in an `Accept-Language` header without their regions, most preferred first. */
function acceptedLanguages(header: string): readonly (string | undefined)[] {
  return header
    .toLowerCase()
    .split(",")
    .map((range) => ({ code: /[a-z]+/.exec(range)?.[0], weight: Number(/;\s*q=([\d.]+)/.exec(range)?.[1] ?? 1) }))
    .filter(({ weight }) => weight > 0)
    .toSorted((left, right) => right.weight - left.weight)
    .map(({ code }) => code);
}

import { IntlMessageFormat, type Formatters } from "intl-messageformat";
import { createElement, Fragment, type ReactNode } from "react";

/** Unit tests have no document, and use English. */
const isBrowser = typeof document !== "undefined";

/** The language of the page. The gateway chooses it by serving the HTML file for that language. */
const language: string = isBrowser ? document.documentElement.lang : "en";

/**
 * Matches a language tag with a region, such as "en-US". The pattern is strict, because some browsers report tags that
 * `Intl` rejects, such as "en-US@posix".
 */
const regionalTag = new RegExp(`^${language}-([A-Z]{2}|\\d{3})$`, "i");
const browserLocale = isBrowser ? navigator.languages.find((tag) => regionalTag.test(tag)) : undefined;

/**
 * The language tag for `Intl` formatters. It includes the browser's region for the page's language, as in "en-US".
 * English without a region uses British formats.
 */
export const locale: string = browserLocale ?? (language === "en" ? "en-GB" : language);

/**
 * Translates an ICU message. `message` must be a string literal, because the build replaces it with the parsed
 * translation (build/translations.ts).
 *
 * @__NO_SIDE_EFFECTS__
 */
export function t(message: string, values?: Readonly<Record<string, string | number>>): string {
  return format(message, values) as string;
}

/**
 * Translates a message that contains markup. Its values can be React elements, or functions that render tags such as
 * `<link>the guide</link>`.
 */
export function tRich(message: string, values: RichValues): ReactNode {
  return createElement(Fragment, null, ...[format(message, values)].flat());
}

type RichValues = Readonly<Record<string, ReactNode | ((content: ReactNode) => ReactNode)>>;

/** `Intl` formatters are slow to create, so all messages share them. */
const formatters: Formatters = {
  getNumberFormat: cached((options) => new Intl.NumberFormat(locale, options as Intl.NumberFormatOptions)),
  getDateTimeFormat: cached((options) => new Intl.DateTimeFormat(locale, options as Intl.DateTimeFormatOptions)),
  getPluralRules: cached((options) => new Intl.PluralRules(locale, options as Intl.PluralRulesOptions)),
};

function cached<Formatter>(create: (options?: object) => Formatter): (locales: unknown, options?: object) => Formatter {
  const byOptions = new Map<string | undefined, Formatter>();
  return (_locales, options) => {
    const key = JSON.stringify(options);
    const formatter = byOptions.get(key) ?? create(options);
    byOptions.set(key, formatter);
    return formatter;
  };
}

function format(message: string, values: RichValues | undefined): ReactNode | ReactNode[] {
  // After the build, `message` is plain text or a parsed message. Only unit tests pass ICU syntax.
  if (isBrowser && typeof message === "string") return message;
  return new IntlMessageFormat(message, locale, undefined, { formatters }).format<ReactNode>(values);
}

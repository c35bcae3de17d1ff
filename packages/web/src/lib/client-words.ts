import { t } from "./i18n.ts";

/**
 * The patterns that identify a client by its user agent string. The first match wins. The order matters because a
 * browser's user agent usually also names the browsers from which it is derived.
 */
const clients: readonly (readonly [RegExp, string])[] = [
  [/^(connect-es|node)\b/i, t("Command line")],
  [/\bEdg(A|iOS)?\//, "Edge"],
  [/\b(OPR|Opera)\//, "Opera"],
  [/\bSamsungBrowser\//, "Samsung Internet"],
  [/\b(Firefox|FxiOS)\//, "Firefox"],
  [/\b(HeadlessChrome|Chrome|CriOS|Chromium)\//, "Chrome"],
  [/\bSafari\//, "Safari"],
];

const systems: readonly (readonly [RegExp, string])[] = [
  [/\biPhone\b/, "iPhone"],
  [/\biPad\b/, "iPad"],
  [/\bAndroid\b/, "Android"],
  [/\bCrOS\b/, "ChromeOS"],
  [/\bWindows\b/, "Windows"],
  [/\bMac OS X\b/, "macOS"],
  [/\bLinux\b/, "Linux"],
];

/** Describes a user agent for people, for example as "Firefox on Linux" or "Command line". */
export function clientWords(userAgent: string): string {
  const find = (words: readonly (readonly [RegExp, string])[]): string | undefined =>
    words.find(([pattern]) => pattern.test(userAgent))?.[1];
  const client = find(clients) ?? /^[\w.-]+/.exec(userAgent)?.[0] ?? t("Unknown app");
  const system = find(systems);
  return system === undefined ? client : t("{client} on {system}", { client, system });
}

/** Whether a user agent belongs to a phone or a tablet. */
export function isHandheld(userAgent: string): boolean {
  return /\b(iPhone|iPad|Android)\b/.test(userAgent);
}

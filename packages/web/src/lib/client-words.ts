/** The first match counts, because most browsers also name the ones that they descend from. */
const programs: readonly (readonly [RegExp, string])[] = [
  [/^(connect-es|node)\b/i, "the command line"],
  [/\bEdg(A|iOS)?\//, "Edge"],
  [/\b(OPR|Opera)\//, "Opera"],
  [/\bSamsungBrowser\//, "Samsung Internet"],
  [/\b(Firefox|FxiOS)\//, "Firefox"],
  [/\b(HeadlessChrome|Chrome|CriOS|Chromium)\//, "Chrome"],
  [/\bSafari\//, "Safari"],
];

const systems: readonly (readonly [RegExp, string])[] = [
  [/\biPhone\b/, "an iPhone"],
  [/\biPad\b/, "an iPad"],
  [/\bAndroid\b/, "Android"],
  [/\bCrOS\b/, "a Chromebook"],
  [/\bWindows\b/, "Windows"],
  [/\bMac OS X\b/, "a Mac"],
  [/\bLinux\b/, "Linux"],
];

/** Describes a user agent in words, such as "Firefox on Linux" or "the command line". */
export function clientWords(userAgent: string): string {
  const find = (words: readonly (readonly [RegExp, string])[]): string | undefined =>
    words.find(([pattern]) => pattern.test(userAgent))?.[1];
  const program = find(programs) ?? (/^[\w.-]+/.exec(userAgent)?.[0] || "an unknown program");
  const system = find(systems);
  return system === undefined ? program : `${program} on ${system}`;
}

/** Whether a user agent belongs to a phone or a tablet. */
export function isHandheld(userAgent: string): boolean {
  return /\b(iPhone|iPad|Android)\b/.test(userAgent);
}

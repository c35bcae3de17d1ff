import { createDecoder, type Encoding } from "./encodings.ts";

/** The size of the sample that is examined. */
const sampleBytes = 64 * 1024;

/** The largest share of control codes in text. */
const controlShareMax = 1 / 100;
/**
 * The largest share of control codes in valid UTF-8 without zero bytes. Chat logs use such codes for colours, and some
 * exports use them to separate fields.
 */
const markupShareMax = 1 / 4;
/** Zero bytes at the end of a sample are ignored if at least this many bytes precede them. */
const paddedTextBytesMin = 64;
/** The largest share of unprintable characters in UTF-16 text without a byte order mark. */
const unprintableShareMax = 1 / 1000;
const unprintable = /[^\P{Cc}\t-\r]|[\p{Cn}\p{Co}\ufffd]/gu;
const utf16Encodings = ["utf-16le", "utf-16be"] as const;

/** UTF-32 comes first, because its byte order mark begins with that of UTF-16. */
const byteOrderMarks: readonly (readonly [Encoding, readonly number[]])[] = [
  ["utf-32le", [0xff, 0xfe, 0, 0]],
  ["utf-32be", [0, 0, 0xfe, 0xff]],
  ["utf-16le", [0xff, 0xfe]],
  ["utf-16be", [0xfe, 0xff]],
  ["utf-8", [0xef, 0xbb, 0xbf]],
];

/**
 * Maps jschardet's encoding names to Holdfast's. Rare encodings are omitted, because jschardet often chooses them
 * wrongly for short texts.
 */
const guessable: Readonly<Record<string, Encoding>> = {
  "utf-16-le": "utf-16le",
  "utf-16-be": "utf-16be",
  cp874: "windows-874",
  cp1250: "windows-1250",
  cp1251: "windows-1251",
  cp1252: "windows-1252",
  cp1253: "windows-1253",
  cp1254: "windows-1254",
  cp1255: "windows-1255",
  cp1256: "windows-1256",
  cp1257: "windows-1257",
  cp1258: "windows-1258",
  "iso8859-2": "iso-8859-2",
  "iso8859-5": "iso-8859-5",
  "iso8859-6": "iso-8859-6",
  "iso8859-7": "iso-8859-7",
  "koi8-r": "koi8-r",
  "koi8-u": "koi8-u",
  cp866: "ibm866",
  cp932: "shift_jis",
  euc_jis_2004: "euc-jp",
  cp949: "euc-kr",
  gb18030: "gb18030",
  big5hkscs: "big5",
};

/**
 * Detects a file's encoding. `bytes` can be the whole file or just its beginning, and may end in the middle of a
 * character. Returns undefined if the file is not text. ASCII is reported as UTF-8, and so is UTF-8 with a few invalid
 * characters.
 */
export async function detectEncoding(bytes: Uint8Array): Promise<Encoding | undefined> {
  const marked = markedEncodingOf(bytes);
  if (marked !== undefined) return marked;
  const start = withoutPadding(bytes.subarray(0, sampleBytes));
  const controlCount = start.filter(isControl).length;
  // The last character of UTF-16 text may end with a zero byte, which is not padding.
  const utf16 = controlCount > 0 ? utf16Of(bytes.subarray(0, start.length + (start.length % 2))) : undefined;
  if (utf16 !== undefined) return utf16;
  const shareMax = mayHaveMarkup(start) ? markupShareMax : controlShareMax;
  if (controlCount > start.length * shareMax) return undefined;
  const firstNonAscii = bytes.findIndex((byte) => byte >= 0x80);
  if (firstNonAscii < 0) return hasJapaneseEscape(start) ? "iso-2022-jp" : "utf-8";
  // ASCII is the same in most encodings, so take the sample around the first non-ASCII byte. An even offset keeps
  // UTF-16 aligned.
  const from = Math.max(0, firstNonAscii - 1024) & ~1;
  const sample = bytes.subarray(from, from + sampleBytes);
  return isUtf8(sample) ? "utf-8" : await guess(sample);
}

/**
 * Returns true if the first bytes of a file of `sizeBytes` prove that `detectEncoding` would find no text in it. For
 * compressed or encrypted data, 8 KiB are usually enough.
 */
export function isCertainlyBinary(prefix: Uint8Array, sizeBytes: number): boolean {
  if (markedEncodingOf(prefix) !== undefined) return false;
  const examinedBytes = Math.min(sizeBytes, sampleBytes);
  const known = withoutPadding(prefix.subarray(0, examinedBytes));
  let controlCount = 0;
  for (const code of known) if (isControl(code)) controlCount++;
  if (controlCount <= examinedBytes * (mayHaveMarkup(known) ? markupShareMax : controlShareMax)) return false;
  // Decoding is slower than counting, and binary data exceeds this limit within a few hundred characters.
  const start = known.subarray(0, 2048);
  return utf16Encodings.every((encoding) => {
    const text = createDecoder(encoding).decode(start, { stream: true });
    return countOf(text, unprintable) > (examinedBytes / 2) * unprintableShareMax;
  });
}

/** Removes the zero bytes that follow a text, as in a log that was preallocated or cut short by a crash. */
function withoutPadding(bytes: Uint8Array): Uint8Array {
  const lengthBytes = bytes.findLastIndex((byte) => byte !== 0) + 1;
  return lengthBytes < paddedTextBytesMin ? bytes : bytes.subarray(0, lengthBytes);
}

/** Whether the bytes are valid UTF-8 without zero bytes, which binary data hardly ever is. */
function mayHaveMarkup(bytes: Uint8Array): boolean {
  return !bytes.includes(0) && !createDecoder("utf-8").decode(bytes, { stream: true }).includes("\ufffd");
}

function markedEncodingOf(bytes: Uint8Array): Encoding | undefined {
  return byteOrderMarks.find(([, mark]) => mark.every((byte, at) => bytes[at] === byte))?.[0];
}

/** Decodes a file or its first bytes, without the byte order mark. Returns undefined if the file is not text. */
export async function decodeText(bytes: Uint8Array): Promise<string | undefined> {
  const encoding = await detectEncoding(bytes);
  return encoding === undefined ? undefined : createDecoder(encoding).decode(bytes, { stream: true });
}

/**
 * Returns whether a byte is a control code that does not occur in text. Text may contain the codes from BEL to CR, ESC,
 * and the DOS end-of-file marker.
 */
function isControl(code: number): boolean {
  return code < 0x07 || (code > 0x0d && code < 0x20 && code !== 0x1a && code !== 0x1b);
}

/**
 * Detects UTF-16 without a byte order mark. The decoded text must have hardly any unprintable characters, and must
 * either be mostly ASCII or contain some ASCII with spaces or line breaks.
 */
function utf16Of(bytes: Uint8Array): Encoding | undefined {
  return utf16Encodings.find((encoding) => {
    const text = createDecoder(encoding).decode(bytes, { stream: true });
    const unprintableCount = countOf(text, unprintable);
    const asciiCount = countOf(text, /[\t-~]/g);
    const isPlausible = asciiCount > text.length / 2 || (/[ \n]/.test(text) && asciiCount > text.length / 500);
    return isPlausible && unprintableCount <= text.length * unprintableShareMax;
  });
}

/** Looks for the escape sequences ESC $ B and ESC $ @, which ISO-2022-JP uses to switch to kanji. */
function hasJapaneseEscape(bytes: Uint8Array): boolean {
  const text = createDecoder("utf-8").decode(bytes);
  return text.includes("\u001b$B") || text.includes("\u001b$@");
}

/**
 * Whether at least 80 % of the non-ASCII characters are valid UTF-8. In other encodings, only a few would be valid by
 * chance.
 */
function isUtf8(bytes: Uint8Array): boolean {
  const text = createDecoder("utf-8").decode(bytes, { stream: true });
  // A U+FFFD that is stored in the file is not a decoding error. Its three bytes read as "ï¿½" in Windows-1252.
  const writtenCount = countOf(createDecoder("windows-1252").decode(bytes), /ï¿½/g);
  const brokenCount = countOf(text, /\ufffd/g) - writtenCount;
  const nonAsciiCount = countOf(text, /\P{ASCII}/gu);
  // The only non-ASCII bytes form an incomplete UTF-8 character at the end of the sample. In a long sample, the
  // character was probably just cut off. A short sample is more likely to be Windows-1252 text that ends with a word
  // such as "café".
  if (nonAsciiCount === 0) return bytes.length > 1024;
  return brokenCount <= nonAsciiCount / 5;
}

async function guess(bytes: Uint8Array): Promise<Encoding> {
  const { chardet } = await import("jschardet");
  const { encoding } = chardet.detect(bytes, { includeEncodings: Object.keys(guessable), compatNames: false });
  return guessable[encoding ?? ""] ?? "windows-1252";
}

function countOf(text: string, pattern: RegExp): number {
  return text.match(pattern)?.length ?? 0;
}

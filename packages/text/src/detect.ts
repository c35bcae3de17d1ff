import { createDecoder, type Encoding } from "./encodings.ts";

/** So many bytes are examined. */
const sampleBytes = 64 * 1024;

/** UTF-32 comes first, because its mark begins like that of UTF-16. */
const byteOrderMarks: readonly (readonly [Encoding, readonly number[]])[] = [
  ["utf-32le", [0xff, 0xfe, 0, 0]],
  ["utf-32be", [0, 0, 0xfe, 0xff]],
  ["utf-16le", [0xff, 0xfe]],
  ["utf-16be", [0xfe, 0xff]],
  ["utf-8", [0xef, 0xbb, 0xbf]],
];

/** What jschardet may answer, by its own names. Rare encodings are left out: they would win for short texts. */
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
 * Recognises the encoding of a file from its bytes, or from its first ones, which may end within a character. Undefined if
 * it is no text. ASCII counts as UTF-8, and so does UTF-8 with a few broken characters.
 */
export async function detectEncoding(bytes: Uint8Array): Promise<Encoding | undefined> {
  const marked = byteOrderMarks.find(([, mark]) => mark.every((byte, at) => bytes[at] === byte));
  if (marked !== undefined) return marked[0];
  const start = bytes.subarray(0, sampleBytes);
  const controlCount = start.filter(isControl).length;
  const utf16 = controlCount > 0 ? utf16Of(start) : undefined;
  if (utf16 !== undefined) return utf16;
  if (controlCount > start.length / 100) return undefined;
  const firstNonAscii = bytes.findIndex((byte) => byte >= 0x80);
  if (firstNonAscii < 0) return hasJapaneseEscape(start) ? "iso-2022-jp" : "utf-8";
  // ASCII tells nothing, and a file may begin with a lot of it. An even offset keeps UTF-16 aligned.
  const from = Math.max(0, firstNonAscii - 1024) & ~1;
  const sample = bytes.subarray(from, from + sampleBytes);
  return isUtf8(sample) ? "utf-8" : await guess(sample);
}

/** The text of a file, or of its first bytes, without a BOM. Undefined if it is no text. */
export async function decodeText(bytes: Uint8Array): Promise<string | undefined> {
  const encoding = await detectEncoding(bytes);
  return encoding === undefined ? undefined : createDecoder(encoding).decode(bytes, { stream: true });
}

/** Bell to carriage return, the end-of-file mark of DOS and escape do occur in texts. */
function isControl(code: number): boolean {
  return code < 0x07 || (code > 0x0d && code < 0x20 && code !== 0x1a && code !== 0x1b);
}

/** The byte order in which the bytes read as printable characters, with blanks or line ends among them or mostly ASCII. */
function utf16Of(bytes: Uint8Array): Encoding | undefined {
  return (["utf-16le", "utf-16be"] as const).find((encoding) => {
    const text = createDecoder(encoding).decode(bytes, { stream: true });
    const oddCount = countOf(text, /[^\P{Cc}\t-\r]|[\p{Cn}\p{Co}\ufffd]/gu);
    const asciiCount = countOf(text, /[\t-~]/g);
    const isPlausible = asciiCount > text.length / 2 || (/[ \n]/.test(text) && asciiCount > text.length / 500);
    return isPlausible && oddCount <= text.length / 1000;
  });
}

/** ISO-2022-JP changes to kanji with ESC $ B or ESC $ @. */
function hasJapaneseEscape(bytes: Uint8Array): boolean {
  const text = createDecoder("utf-8").decode(bytes);
  return text.includes("\u001b$B") || text.includes("\u001b$@");
}

/** Other encodings give valid UTF-8 only by chance, for a minority of their characters. */
function isUtf8(bytes: Uint8Array): boolean {
  const text = createDecoder("utf-8").decode(bytes, { stream: true });
  // U+FFFD in the file itself is valid.
  const writtenCount = countOf(createDecoder("windows-1252").decode(bytes), /ï¿½/g);
  const brokenCount = countOf(text, /\ufffd/g) - writtenCount;
  const nonAsciiCount = countOf(text, /\P{ASCII}/gu);
  // "café" in Windows-1252 ends like a character that is cut off.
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

const archiveEnding = /(?<=.)\.(zip|tar|tar\.gz|tgz|tar\.zst|tzst)$/i;

/** Returns whether a file's name says that it is an archive that Holdfast can extract. */
export function isExtractable(name: string): boolean {
  return archiveEnding.test(name);
}

/** Returns the name of an archive without its extension, such as "photos" for "photos.tar.gz". */
export function archiveStem(name: string): string {
  return name.replace(archiveEnding, "");
}

/** The encodings in which the names in an archive can be read: DOS code pages, and WHATWG labels. */
export const nameEncodings = [
  "cp437",
  "cp720",
  "cp737",
  "cp775",
  "cp850",
  "cp852",
  "cp855",
  "cp857",
  "cp860",
  "cp862",
  "cp865",
  "big5",
  "euc-jp",
  "euc-kr",
  "gb18030",
  "ibm866",
  "iso-8859-13",
  "iso-8859-15",
  "iso-8859-2",
  "iso-8859-5",
  "iso-8859-6",
  "iso-8859-7",
  "koi8-r",
  "koi8-u",
  "macintosh",
  "shift_jis",
  "windows-1250",
  "windows-1251",
  "windows-1252",
  "windows-1253",
  "windows-1254",
  "windows-1255",
  "windows-1256",
  "windows-1257",
  "windows-1258",
  "windows-874",
  "x-mac-cyrillic",
] as const;

export type NameEncoding = (typeof nameEncodings)[number];

const encodingAliases = {
  932: "shift_jis",
  936: "gb18030",
  gbk: "gb18030",
  949: "euc-kr",
  950: "big5",
  latin1: "windows-1252",
} as const;

/** Returns the encoding that a text such as "cp852", "852" or "Shift-JIS" names, or undefined if it is unknown. */
export function parseNameEncoding(text: string): NameEncoding | undefined {
  const essenceOf = (name: string) => name.toLowerCase().replaceAll(/^(cp|ibm|windows)|[-_]/g, "");
  const alias = Object.entries(encodingAliases).find(([name]) => name === essenceOf(text));
  return alias?.[1] ?? nameEncodings.find((name) => essenceOf(name) === essenceOf(text));
}

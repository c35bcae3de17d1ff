/** Decodes the names in an archive. Older applications use the local system's encoding without declaring it. */
import { parseNameEncoding, type NameEncoding } from "@holdfast/base";
import { detectEncoding } from "@holdfast/text";

/** Matches a letter such as "ę" or "ř" inside a word. Code page 850 would have a symbol or a capital letter there. */
const centralEuropeanWord = /[A-Za-z\x88][\x9f\xa5\xa7\xa9\xab\xbe\xd8\xfd][a-z\x82\xa0-\xa3]/;

/** Returns a function that decodes a name. */
export async function nameDecoder(encoding: NameEncoding): Promise<(name: Uint8Array) => string> {
  const { default: iconv } = await import("iconv-lite");
  // iconv-lite knows "x-mac-cyrillic" only without its prefix.
  return (name) => iconv.decode(Buffer.from(name), encoding.replace(/^x-/, ""));
}

/** Guesses the encoding that all these names share. With only a few names, the guess is often wrong. */
export async function guessNameEncoding(names: readonly Uint8Array[]): Promise<NameEncoding> {
  const sample = Buffer.concat(names.slice(0, 1000).flatMap((name) => [name.subarray(0, 256), Buffer.from("\n")]));
  const words = sample.toString("latin1").match(/[a-z\x80-\xff]+/gi) ?? [];
  const foreign = words.filter((word) => /[\x80-\xff]/.test(word)).join("");
  // In Latin script, most letters of a word are ASCII.
  const isLatin = foreign.replaceAll(/[a-z]/gi, "").length < foreign.length * 0.45;
  if (!isLatin) return parseNameEncoding((await detectEncoding(sample)) ?? "") ?? "windows-1252";
  const dos = centralEuropeanWord.test(sample.toString("latin1")) ? "cp852" : "cp850";
  const smallLetterCount = async (encoding: NameEncoding): Promise<number> =>
    (await nameDecoder(encoding))(sample).match(/[ß-öø-ÿąćčęěłńřśůźż]/g)?.length ?? 0;
  return (await smallLetterCount(dos)) >= (await smallLetterCount("windows-1252")) ? dos : "windows-1252";
}

/**
 * Why a file can't be read although its type is supported. `locked`: it is encrypted. `unknown`: it is in a form that no
 * decoder here knows, and may well be sound. `damaged`: it breaks the rules of its format.
 */
export type FailureReason = "locked" | "unknown" | "damaged" | "tooLarge" | "tookTooLong" | "tooMuchMemory" | "crashed";

const hourMs = 3_600_000;

/**
 * How long a failure is cached. Damage is permanent; a lack of time or memory may have been due to a busy machine. All
 * times are long, because each attempt with a malicious file can cost as much as the limits allow.
 */
export const rememberedMsByReason: Readonly<Record<FailureReason | "none", number>> = {
  none: 7 * 24 * hourMs,
  locked: 7 * 24 * hourMs,
  unknown: 7 * 24 * hourMs,
  damaged: 7 * 24 * hourMs,
  tooLarge: 7 * 24 * hourMs,
  tookTooLong: 6 * hourMs,
  tooMuchMemory: 24 * hourMs,
  crashed: 24 * hourMs,
};

/** Checks a string from a worker. */
export function isFailureReason(word: string): word is FailureReason {
  return word !== "none" && Object.hasOwn(rememberedMsByReason, word);
}

/** The first match counts. */
const reasonsByWords: readonly (readonly [FailureReason, RegExp])[] = [
  ["locked", /password|encrypted|security scheme/i],
  ["tooLarge", /pixel limit|too large|security limit/i],
  ["tooMuchMemory", /out of memory|allocat/i],
  ["unknown", /unsupported|not (yet )?(supported|implemented|configured)/i],
  ["damaged", /corrupt|truncated|premature end|unexpected (end|eof)|end.of.(stream|file)|not enough data/i],
  // Checksums and structure, in the words of libpng, libjpeg, zlib, zip readers and libxml2.
  ["damaged", /crc error|libpng read error|bogus|invalid (jpeg file|distance|block|code)|central directory|xml parse/i],
];

/** Classifies a library's error message. A file is called damaged only if the message says so. */
export function reasonOf(message: string): FailureReason {
  // Sharp puts this before whatever a decoder says about a header, also if the file is sound.
  const words = message.replace(/has corrupt header: (?=\S)/, "");
  return reasonsByWords.find(([, pattern]) => pattern.test(words))?.[0] ?? "unknown";
}

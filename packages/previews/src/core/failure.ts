import { dayMs, hourMs } from "@holdfast/base";

/**
 * Why a file cannot be read although its type is supported. `locked` means that it is encrypted. `unknown` means that
 * no decoder supports its variant of the format, so it may be intact. `damaged` means that it violates its format.
 */
export type FailureReason = "locked" | "unknown" | "damaged" | "tooLarge" | "tookTooLong" | "tooMuchMemory" | "crashed";

/**
 * How long a failure is cached, by its reason. Damage is permanent, whereas a job may have run out of time or memory
 * only because the machine was busy. All of the times are long, because each new attempt on a malicious file can use as
 * much time and memory as the limits allow.
 */
export const rememberedMsByReason: Readonly<Record<FailureReason | "none", number>> = {
  none: 7 * dayMs,
  locked: 7 * dayMs,
  unknown: 7 * dayMs,
  damaged: 7 * dayMs,
  tooLarge: 7 * dayMs,
  tookTooLong: 6 * hourMs,
  tooMuchMemory: dayMs,
  crashed: dayMs,
};

/** Checks whether a string that a worker has sent is a valid failure reason. */
export function isFailureReason(word: string): word is FailureReason {
  return word !== "none" && Object.hasOwn(rememberedMsByReason, word);
}

/** Patterns in the error messages of libraries. The first match decides. */
const reasonsByWords: readonly (readonly [FailureReason, RegExp])[] = [
  ["locked", /password|encrypted|security scheme/i],
  ["tooLarge", /pixel limit|too large|security limit/i],
  ["tooMuchMemory", /out of memory|allocat/i],
  ["unknown", /unsupported|not (yet )?(supported|implemented|configured)/i],
  ["damaged", /corrupt|truncated|premature end|unexpected (end|eof)|end.of.(stream|file)|not enough data/i],
  // Checksum and structure errors, as libpng, libjpeg, zlib, zip readers and libxml2 report them.
  ["damaged", /crc error|libpng read error|bogus|invalid (jpeg file|distance|block|code)|central directory|xml parse/i],
];

/** Classifies a library's error message. A file is called damaged only if the message says so. */
export function reasonOf(message: string): FailureReason {
  // Sharp puts this phrase before every error about a header, even if the file is intact.
  const words = message.replace(/has corrupt header: (?=\S)/, "");
  return reasonsByWords.find(([, pattern]) => pattern.test(words))?.[0] ?? "unknown";
}

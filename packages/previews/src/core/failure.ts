import { dayMs, hourMs, minuteMs } from "@holdfast/base";

/**
 * The reason why a file of a supported type cannot be read. `locked` means that the file is encrypted. `unknown` means
 * that the file may be intact, but no decoder supports this variant of the format. `damaged` means that the file does
 * not conform to its format. `tooMuchMemory` means that no machine would give the file enough memory, whereas
 * `notEnoughMemory` means that a machine with more memory might. `memoryInUse` means that the file stayed within its
 * limit, but the machine could not free enough memory for it, even after transfers had been slowed down.
 * `needsConverter` means that the format needs LibreOffice, Ghostscript or ffmpeg, which this machine cannot run.
 */
export type FailureReason =
  | "locked"
  | "unknown"
  | "damaged"
  | "tooLarge"
  | "tookTooLong"
  | "tooMuchMemory"
  | "notEnoughMemory"
  | "memoryInUse"
  | "needsConverter"
  | "crashed";

/**
 * How long a failure is cached, depending on its reason. Damage is permanent, whereas a job may have run out of time or
 * memory only because the machine was busy. The periods are long, because every new attempt to decode a malicious file
 * can use as much time and memory as the limits allow.
 */
export const rememberedMsByReason: Readonly<Record<FailureReason | "none", number>> = {
  none: 7 * dayMs,
  locked: 7 * dayMs,
  unknown: 7 * dayMs,
  damaged: 7 * dayMs,
  tooLarge: 7 * dayMs,
  tookTooLong: 6 * hourMs,
  tooMuchMemory: dayMs,
  // This failure is also forgotten as soon as workers get more memory.
  notEnoughMemory: 7 * dayMs,
  // The file is not at fault, and another program may have held the memory only briefly.
  memoryInUse: 10 * minuteMs,
  // This failure is cached together with the list of installed converters, so an installation ends it too.
  needsConverter: 7 * dayMs,
  crashed: dayMs,
};

/** Checks whether a string that a worker has sent is a valid failure reason. */
export function isFailureReason(word: string): word is FailureReason {
  return word !== "none" && Object.hasOwn(rememberedMsByReason, word);
}

/** Patterns in the error messages of libraries. The first match decides. */
const reasonsByWords: readonly (readonly [FailureReason, RegExp])[] = [
  // A program could not be started, for example because the machine had too many processes. The file is not at fault.
  ["crashed", /^spawn( \S+)? E[A-Z]+$/],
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

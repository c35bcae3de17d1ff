import { extractionLimits, mebibyte } from "@holdfast/base";

/** At the full limits, an extraction takes about 500 MiB, and a gateway runs two extractions at a time. */
const fullMemoryBytes = 4096 * mebibyte;
const shareMin = 1 / 8;

/** The limits of `extractionLimits` that bound an extraction's memory. */
export type MemoryLimits = Readonly<
  Record<"itemsMax" | "pathsLengthMax" | "existingItemsMax" | "windowBytesMax", number>
>;

/** Returns the limits for a gateway with this much memory, so that no archive can make a small machine run out of it. */
export function memoryLimitsFor(memoryLimitBytes: number): MemoryLimits {
  const share = Math.max(shareMin, Math.min(1, memoryLimitBytes / fullMemoryBytes));
  const { itemsMax, pathsLengthMax, existingItemsMax, windowBytesMax } = extractionLimits;
  const scaled = (limit: number): number => 1000 * Math.floor((limit * share) / 1000);
  return {
    itemsMax: scaled(itemsMax),
    pathsLengthMax: scaled(pathsLengthMax),
    existingItemsMax: scaled(existingItemsMax),
    windowBytesMax: windowBytesMax * share,
  };
}

/** The limits for extracting archives. `docs/reference/limits.md` explains them to users. */
export const extractionLimits = {
  /** The number of archives in one extraction. */
  archivesMax: 200,
  /** The number of extractions that an account may have running or waiting. */
  unfinishedMax: 20,
  /** The number of files and folders in all archives of one extraction. The gateway keeps a record of each in memory. */
  itemsMax: 250_000,
  /** The length of one path, in characters. Placing a path takes more than linear time, and can't be interrupted. */
  pathLengthMax: 4096,
  /** The length of all their paths together, in characters. */
  pathsLengthMax: 40_000_000,
  /** The history that a zstd archive may require its decoder to keep. `zstd --long` uses this much. */
  windowBytesMax: 128 * 1024 * 1024,
  /** The number of items that the existing folders which an extraction adds to may contain in total. */
  existingItemsMax: 500_000,
  /** An archive may expand to this many times its size, or to `expandedBytesMin` if that is more. */
  expansionMax: 250,
  expandedBytesMin: 2 ** 30,
  /** The number of renamed and skipped items that are listed in the result. */
  noticesMax: 100,
} as const;

/** A master stops at an event or field that it does not know, so new ones wait for their level. Earlier releases have 0. */
export const featureLevels = {
  sharedContent: 1,
  compactRows: 2,
  integrity: 3,
  personalLists: 4,
  authorship: 5,
  housekeeping: 6,
  sharing: 7,
  devices: 8,
  objects: 9,
  isolation: 10,
} as const;

/** The highest level that this build knows. */
export const newestFeatureLevel = Math.max(...Object.values(featureLevels));

/** The oldest feature level that this build supports: that of version 0.1.0. */
export const oldestFeatureLevel = 9;

/**
 * The levels that were added since. A master stops at an event or field that it does not know, so a new one is only
 * written once the cluster has reached its level (ADR 26).
 */
export const featureLevels = {
  isolation: 10,
} as const;

/** The highest level that this build knows. */
export const newestFeatureLevel = Math.max(...Object.values(featureLevels));

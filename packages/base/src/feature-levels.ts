/** The oldest feature level that this build supports. It is the level of version 0.1.0. */
export const oldestFeatureLevel = 9;

/**
 * The feature levels that were added after 0.1.0. A master stops when it reads an event or field that it does not know,
 * so new events and fields are written only after the cluster has reached their level (ADR 26).
 */
export const featureLevels = {
  isolation: 10,
} as const;

/** The highest level that this build knows. */
export const newestFeatureLevel = Math.max(...Object.values(featureLevels));

/**
 * The feature levels that this build supports. A master stops when it reads an event or field that it does not know, so
 * the events and fields of a later level are written only after the cluster has reached that level (ADR 26).
 */
export const featureLevels = {
  first: 10,
} as const;

/** The oldest level that this build supports. Data from a lower level is refused (ADR 120). */
export const oldestFeatureLevel: number = featureLevels.first;

/** The highest level that this build knows. */
export const newestFeatureLevel = Math.max(...Object.values(featureLevels));

/** Explains how to upgrade data that this build refuses as too old. `source` names the data, such as "This backup". */
export function describeTooOldData(source: string): string {
  return `${source} has not been fully upgraded to feature level ${oldestFeatureLevel}, so this version of Holdfast cannot read it. Nothing was changed. Start or restore the cluster with commit b56f2c7a of Holdfast, wait until \`holdfast admin status\` shows feature level ${oldestFeatureLevel}, leave it running for ten more minutes, and then upgrade again.`;
}

/** The maximum number of versions that each writer of a file keeps, not counting the last version of each hour. */
export const recentVersionsMax = 32;

/** The maximum number of pinned versions of a file. It is lower, so that there is always room for recent versions. */
export const pinnedVersionsMax = 20;

/** The highest maximum retention that an administrator can set for Object Lock: 100 years. */
export const retentionDaysMax = 36_525;

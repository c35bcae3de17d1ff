/** The longest Object Lock retention period that an administrator can allow: 100 years. */
export const retentionDaysMax = 36_525;

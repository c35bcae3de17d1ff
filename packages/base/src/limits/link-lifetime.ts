/** The highest value, in days, that an administrator can set as the maximum lifetime of public links. */
export const linkLifetimeDaysMax = 3650;

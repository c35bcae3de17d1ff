/** The maximum lengths of texts that people enter. Servers enforce them, and forms stay within them. */

export const emailBytesMax = 254;
/** A short password is acceptable, because guesses are rate-limited and also require the link's secret URL. */
export const linkPasswordCharacters = { min: 4, max: 256 } as const;
/** This also applies to the names of team folders. */
export const groupNameLengthMax = 100;
/** This applies to the name that the visitor of a link enters. */
export const senderNameLengthMax = 100;
export const versionNameLengthMax = 100;
export const searchLengthMax = 255;
export const eventFilterLengthMax = 200;
/** This applies to the names of zones and racks. */
export const labelLengthMax = 63;
/** This applies to the reason that an administrator gives for a change to a node. */
export const reasonLengthMax = 200;

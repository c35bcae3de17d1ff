/** The maximum length of an e-mail address. */
export const emailBytesMax = 254;
/** A short password is acceptable, because guesses are rate-limited and also require the link's secret URL. */
export const linkPasswordCharacters = { min: 4, max: 256 } as const;
/** The maximum length of the name of a group or a team folder. */
export const groupNameLengthMax = 100;
/** The maximum length of the name that a link's visitor enters. */
export const senderNameLengthMax = 100;
/** The maximum length of the name of a pinned version. */
export const versionNameLengthMax = 100;
/** The maximum length of a search for files. */
export const searchLengthMax = 255;
/** The maximum length of each filter of the event log. */
export const eventFilterLengthMax = 200;
/** The maximum length of a node's zone or rack. */
export const labelLengthMax = 63;
/** The maximum length of the reason that an administrator gives for a change to a node. */
export const reasonLengthMax = 200;

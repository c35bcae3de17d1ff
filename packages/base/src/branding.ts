/** The limits of the organisation's name and logo. */
export const brandingLimits = {
  nameLengthMax: 60,
  /** The size of an uploaded logo. It must fit into one API request, even when it is encoded as base64. */
  uploadBytesMax: 700_000,
  /** The size of the PNG image that is stored. */
  storedBytesMax: 256 * 1024,
} as const;

/** The message for a logo that is larger than `brandingLimits.uploadBytesMax`. */
export const logoTooLargeMessage = "The logo is larger than 700 kB. Nothing was changed. Choose a smaller file.";

/** The limits on the settings of an off-site target. */
export const targetLimits = { nameLengthMax: 63, keptCountMax: 1000, verificationDaysMax: 365 } as const;

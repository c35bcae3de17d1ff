/** A second signal within this time is ignored, because npm and the launcher may each forward the same Ctrl+C. */
export const repeatedSignalMs = 2_000;

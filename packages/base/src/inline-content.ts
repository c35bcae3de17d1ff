/** Files up to this size are stored in their event, and stay in the masters' tables. */
export const inlineContentBytesMax = 4096;

/** Larger files up to this size may be staged: their event contains them, and the leader later moves them to a pack. */
export const stagedContentBytesMax = 32 * 1024;

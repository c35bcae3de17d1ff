/** The content of a file up to this size is stored in the masters' log and tables instead of in a chunk. */
export const inlineContentBytesMax = 4096;

/**
 * A file up to this size may be staged: its content is first stored in the log, and the leader later moves it to a
 * pack.
 */
export const stagedContentBytesMax = 32 * 1024;

/** The largest file that is stored in a pack. For larger files, the overhead of a separate chunk is negligible. */
export const packedFileBytesMax = 128 * 1024;

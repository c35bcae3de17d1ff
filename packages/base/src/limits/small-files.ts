/**
 * A file up to this size takes about as much space as the metadata that a user may attach to it. The masters therefore
 * stage such a tiny file even while they cannot write packs.
 */
export const tinyFileBytesMax = 4096;

/**
 * A file up to this size may be staged: its content is first stored in the log, and the leader later moves it to a
 * pack.
 */
export const stagedContentBytesMax = 32 * 1024;

/** The largest file that is stored in a pack. For larger files, the overhead of a separate chunk is negligible. */
export const packedFileBytesMax = 128 * 1024;

/**
 * Whether a client may send this many items, with this much content, in one `PutFiles` request. The limits keep the
 * request, including the names, below the 1 MiB that the gateway and nginx allow.
 */
export function fitsPutFiles(itemCount: number, contentBytes: number): boolean {
  return itemCount <= 128 && contentBytes <= 900 * 1024;
}

/** The limits of one `GetFiles` request. */
export const batchReadLimits = { filesMax: 256, bytesMax: 1024 * 1024 } as const;

/** Limits on requests. The receiving process enforces them, and senders need them in order to stay within them. */
import { dayMs, minuteMs } from "../time/durations.ts";

/** The maximum number of group members that one request can add or remove, counting additions and removals together. */
export const membersAtOnceMax = 250;

/**
 * The maximum number of groups that a user can belong to. The limit exists because every access to another user's entry
 * reads one row for each of the caller's groups.
 */
export const membershipsMax = 100;

/** The maximum number of people and groups that one request can share an item with. */
export const granteesAtOnceMax = 100;

/** The maximum number of items in an album or in a link to several items. */
export const collectionItemsMax = 5000;

/** The maximum length of the message of a share. */
export const shareMessageLengthMax = 500;

/** The maximum number of people and groups that a search for grantees returns. */
export const granteesFoundMax = 10;

/** The maximum number of full-text search hits that the masters check in one query. */
export const hitsAtOnceMax = 20_000;

/** The maximum number of chunks that the masters grant, release or confirm with one command. */
export const grantChunksMax = 256;

/** The maximum number of chunks that the leader locates for an off-site backup in one call. */
export const locatedChunksMax = 256;

/** The masters stop counting the files that a failure would affect at this number. */
export const filesCountedMax = 10_000;

/** The maximum number of masters that a join token can list. */
export const tokenMastersMax = 9;

/** The minimum length of a password. The hints in the web app state this number as text. */
export const passwordCharactersMin = 8;

/** An upload expires this long after it was started. */
export const uploadLifetimeMs = 7 * dayMs;

/** The maximum number of parts in one upload. */
export const uploadPartsMax = 10_000;

/** An upper bound on the bytes that each part of an upload adds to the commit request, including all overhead. */
export const listedPartBytes = 64;

/** The maximum number of keys in one page of an S3 listing. */
export const pageKeysMax = 1000;

/** The size limit for a bucket policy, as in Amazon S3. Its patterns and prefixes together have the same limit. */
export const policyBytesMax = 20 * 1024;

/** The largest difference that S3 allows between a client's clock and the server's clock. */
export const s3ClockSkewMsMax = 15 * minuteMs;

/** The longest delay that a drill can add to a disk. */
export const drillDelayMsMax = 10_000;

/** The highest chunk generation that nodes accept. A higher number would not fit into a node's in-memory index. */
export const generationMax = 2 ** 26 - 1;

/** The smallest limit on a request's body that an upload in parts can stay within. */
export const bodyBytesMin = 64 * 1024;

/**
 * The maximum number of commands in one group. Storing a file changes about six rows at most, so a group changes fewer
 * than a thousand rows.
 */
export const groupCommandsMax = 128;

/** The greatest depth at which a folder can be created or placed. A folder at this depth can hold files. */
export const folderDepthMax = 255;

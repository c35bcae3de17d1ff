/** Limits that one process enforces and that other processes must know in order to split their requests. */

/** The maximum number of members that one request can add to a group and remove from it, in total. */
export const membersAtOnceMax = 250;

/** The maximum number of people and groups that one request can share an item with. */
export const granteesAtOnceMax = 100;

/** The maximum number of full-text search hits that the masters check in one query. */
export const hitsAtOnceMax = 20_000;

/** An upper bound on the bytes that each part of an upload adds to the commit request, including all overhead. */
export const listedPartBytes = 64;

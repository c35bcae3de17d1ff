export { exportedThreads } from "./comments/list.ts";
export { archivedThreadsOf, type ArchivedThread } from "./comments/restore.ts";
export { linkEnding } from "./links/decide.ts";
export { decideFollowTransfers } from "./transfers/transfer.ts";

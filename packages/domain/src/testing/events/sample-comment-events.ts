import type { DomainEvent } from "../../kernel/events.ts";

const thread = { entryId: 3, threadId: 1, linkId: 5 };
const writer = { principalId: 5, visitorId: 77, visitorName: "Kim" };
const content = { text: "Bigger, please", searchFilter: new Uint8Array(32).fill(1), mentionedUserIds: [2] };

/** One sample of each event about comments. */
export const commentSampleEvents: readonly DomainEvent[] = [
  {
    kind: "commentAdded",
    ...thread,
    ...content,
    commentId: 1,
    writer,
    chargedUserId: 1,
    pin: { x: 0.25, y: 0.5, page: 2 },
    versionId: 4,
    versionAtMs: 1_798_689_600_000,
    participantIds: [3],
    responsibleIds: [1],
  },
  { kind: "commentEdited", ...thread, ...content, commentId: 1, newlyMentionedIds: [2] },
  { kind: "threadResolved", ...thread, isResolved: true, writer, participantIds: [3] },
  { kind: "commentsDeleted", ...thread, commentIds: [1] },
];

/** A sample of a thread that was restored from an off-site snapshot. */
export const threadRestoredSample: DomainEvent = {
  kind: "threadRestored",
  entryId: 3,
  threadId: 3,
  chargedUserId: 1,
  versionId: 4,
  searchFilters: [content.searchFilter],
  thread: {
    comments: [{ writer, text: content.text, mentionedUserIds: [2], createdAtMs: 2000, editedAtMs: 3000 }],
    pin: { timeMs: 65_000 },
    versionAtMs: 1000,
    resolvedAtMs: 4000,
    resolver: writer,
  },
};

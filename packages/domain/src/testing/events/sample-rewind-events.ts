import type { DomainEvent } from "../../kernel/events.ts";

const cursors = [{ task: 3, folderId: 7, afterKey: Uint8Array.of(1, 2), checkedId: 7 }];

/** One sample of each event of a rewind. */
export const sampleRewindEvents: readonly DomainEvent[] = [
  {
    kind: "rewindStarted",
    rewindId: 2,
    userId: 3,
    ownerId: 4,
    terms: { entryId: 7, fromMs: 1000, toMs: 2000, changer: { userId: 3, deviceId: 9 }, keepsNew: true },
    undoesRewindId: 1,
    cursors,
  },
  {
    kind: "rewindAdvanced",
    rewindId: 2,
    cursors,
    bookmark: { newestId: 90, oldestId: 10, homeId: 11 },
    counts: { moved: 1, restored: 2, reverted: 3, trashed: 4, skipped: 5, inexact: 6 },
    visitedCount: 21,
    progressPermille: 500,
    skipped: [{ entryId: 8, reason: 1 }],
  },
  { kind: "rewindEnded", rewindId: 2, state: 2 },
  { kind: "rewindForgotten", rewindId: 2 },
];

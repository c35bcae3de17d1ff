import type { DomainEvent } from "../../kernel/events.ts";

const progress = {
  fraction: 0.5,
  totalFileCount: 9,
  totalBytes: 900,
  extractedFileCount: 4,
  extractedBytes: 400,
  presentFileCount: 1,
  renamedCount: 2,
  skippedCount: 3,
  datedFileCount: 4,
  unreadableCount: 1,
};

/** One sample of each event of an extraction. */
export const extractionSampleEvents: readonly DomainEvent[] = [
  {
    kind: "extractionStarted",
    extractionId: 1,
    order: {
      userId: 1,
      credential: { tokenSha256: new Uint8Array(32).fill(7), isApp: false, actionId: 5 },
      archives: [{ entryId: 2, name: "takeout-001.zip" }],
      folderId: 1,
      subfolderNames: ["Google"],
      timeZone: "Europe/Berlin",
      limitFolderId: 0,
    },
  },
  { kind: "extractionLeased", extractionId: 1, leaseId: "ab".repeat(16), report: { state: 3, progress, notices: [] } },
  { kind: "extractionReleased", extractionId: 1, isExpired: true },
  { kind: "extractionCancelled", extractionId: 1 },
  {
    kind: "extractionEnded",
    extractionId: 1,
    report: { state: 6, progress, notices: [{ path: "a/b.txt", reason: 1, newName: "b (2).txt" }] },
  },
  { kind: "extractionForgotten", extractionId: 1 },
];

import type { DomainEvent } from "../../kernel/events.ts";

const snapshot = { targetName: "usb", snapshotId: "3f09c2a4".repeat(4) };

/** Samples of the events about restoring a folder from an off-site snapshot. See `sampleEvents`. */
export const folderRestoreSampleEvents: readonly DomainEvent[] = [
  { kind: "snapshotBrowsed", ...snapshot, owner: "ann@example.org" },
  { kind: "folderRestoreBegan", ...snapshot, entryId: 1, sourceEntryId: 7, source: '"/Photos" of ann@example.org' },
  { kind: "folderRestoreEnded", entryId: 1, failureCount: 2 },
];

import type { DomainEvent } from "../domain/events.ts";

/** A kept version, and the copy of a folder. See the rules at `sampleEvents`. */
export const versionSampleEvents: readonly DomainEvent[] = [
  { kind: "versionKept", entryId: 2000, versionId: 2000, isKept: true, name: "As signed" },
  {
    kind: "copyAdvanced",
    entryId: 2200,
    userId: 1,
    cursors: [{ sourceId: 2, targetId: 2200, afterKey: Uint8Array.of(1) }],
  },
  { kind: "copyEnded", entryId: 2200, failure: "it was deleted meanwhile" },
];

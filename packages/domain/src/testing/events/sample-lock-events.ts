import type { DomainEvent } from "../../kernel/events.ts";
import { webDavKind } from "../../tree/access/locks.ts";

const token = "opaquelocktoken:6f1c2d0e-53b7-8a41-9c05-7d2e8b1f4a36";

/** The events in `sampleEvents` that cover the life cycle of a lock. */
export const lockSampleEvents: readonly DomainEvent[] = [
  {
    kind: "lockSet",
    entryId: 1,
    token,
    isShared: true,
    isDeep: true,
    ownerXml: "<href>mailto:ann@example.org</href>",
    holderId: 1,
    appPasswordSha256: new Uint8Array(32).fill(7),
    deviceName: "Laptop",
    createdAtMs: 1_800_000_000_000,
    expiresAtMs: 1_800_000_270_000,
    ...webDavKind,
  },
  { kind: "lockReviewAdvanced", nextEntryId: 1 },
  { kind: "locksLapsed", entryId: 1, tokens: [token] },
  { kind: "locksEnded", entryId: 1, tokens: [token], brokenHolderId: 1 },
];

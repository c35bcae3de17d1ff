import { FirstSyncState } from "@holdfast/proto/events/v1/accounts";
import type { DomainEvent } from "../../kernel/events.ts";

const tokenSha256 = new Uint8Array(32).fill(77);

/** Samples of the events about sync clients. See `sampleEvents`. */
export const syncSampleEvents: readonly DomainEvent[] = [
  {
    kind: "appPasswordCreated",
    tokenSha256,
    userId: 1,
    name: "Laptop",
    isReadOnly: false,
    folderId: 0,
    expiresAtMs: 0,
  },
  { kind: "firstSyncRecorded", tokenSha256, state: FirstSyncState.BRIEF },
  {
    kind: "versionHashed",
    versionId: 1,
    sha256: new Uint8Array(32).fill(9),
    clientChecksums: `SHA1:${"a".repeat(40)}`,
  },
];

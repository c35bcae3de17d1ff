import type { DomainEvent } from "../../kernel/events.ts";

const secretSha256 = new Uint8Array(32).fill(5);

/** Part of `sampleEvents`. */
export const suspensionSampleEvents: readonly DomainEvent[] = [
  {
    kind: "rowsRestored",
    rows: [{ key: Uint8Array.of(0x3d), value: Uint8Array.of(1, 97) }, { key: Uint8Array.of(0x0d) }],
  },
  { kind: "accessSuspended", reason: "unverified", exemptUserId: 0 },
  { kind: "recoveryNoted", idFloor: 3_000_000_000_000, changeNumber: 17, witnesses: [secretSha256] },
  { kind: "recordsCompared", secretSha256, areNewer: false },
  { kind: "accessResumed" },
  {
    kind: "credentialsConfirmed",
    userId: 1,
    tokenHashes: [],
    linkIds: [],
    accountIds: [],
    shares: [],
    lifecycleFolderIds: [],
  },
];

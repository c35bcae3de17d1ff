import type { DomainEvent } from "../../kernel/events.ts";

/** Samples of the events about computed checksums. See `sampleEvents`. */
export const epochSampleEvents: readonly DomainEvent[] = [
  { kind: "versionHashed", versionId: 1, sha256: new Uint8Array(32).fill(9) },
];

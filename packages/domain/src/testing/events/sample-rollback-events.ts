import { RollbackEvidence } from "@holdfast/proto/events/v1/cluster";
import type { DomainEvent } from "../../kernel/events.ts";

/** Samples of the events about rollbacks. See `sampleEvents`. */
export const rollbackSampleEvents: readonly DomainEvent[] = [
  { kind: "rollbackNoted", evidence: RollbackEvidence.FLAG },
];

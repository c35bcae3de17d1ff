import type { DomainEvent } from "../../kernel/events.ts";
import { extractionSampleEvents } from "./sample-extraction-events.ts";

const jobId = "offsite-7";

/** One sample of each event about the jobs of gateways. */
export const jobSampleEvents: readonly DomainEvent[] = [
  { kind: "offsiteJobQueued", jobId: "7", targetName: "cloud", jobKind: 3, actor: "user:1", input: new Uint8Array() },
  { kind: "jobQueued", jobId },
  { kind: "jobClaimed", jobId, machine: "attic", leaseId: "c".repeat(32) },
  { kind: "offsiteCheckpointSaved", jobId: "7", checkpoint: Uint8Array.of(6) },
  { kind: "jobLeaseRenewed", jobId },
  { kind: "jobCancelled", jobId },
  { kind: "jobReleased", jobId, failure: "attic stopped responding." },
  { kind: "jobEnded", jobId },
  ...extractionSampleEvents.slice(0, 1),
  { kind: "extractionProgressSaved", extractionId: 1, report: { state: 3, notices: [] } },
];

import type { StateInstallation } from "../../api.ts";
import type { SnapshotMeta } from "../../core/log/entries.ts";
import type { PeerId, Term } from "../../core/types.ts";

/** A completely received snapshot. */
export interface ReceivedSnapshot {
  readonly from: PeerId;
  /** The sender's term. */
  readonly term: Term;
  readonly meta: SnapshotMeta;
  readonly installation: StateInstallation;
}

import type { CountedSet, Rollback } from "@holdfast/domain/cluster";
import type { Machine } from "@holdfast/proto/machines/v1/machines";
import type { GetClusterStatusResponse } from "@holdfast/proto/master/v1/status";
import type { ClusterRestoreProgress } from "@holdfast/proto/recovery/v1/cluster_restore";
import type { FleetProgress } from "../../controllers/fleet-progress.ts";
import type { EncryptionView } from "../encryption/describe-encryption.ts";
import type { Reachability } from "./connection-problems.ts";
import type { Finding } from "./finding.ts";
import type { OffsiteView } from "./offsite-problems.ts";

export interface OverviewInput {
  readonly status: GetClusterStatusResponse;
  readonly machines: readonly Machine[];
  readonly voterIds: readonly number[];
  readonly reachability?: Reachability;
  readonly sets: readonly Omit<CountedSet, "key" | "heldBytes">[];
  readonly rollback?: Rollback | undefined;
  /** Set while the cluster is being restored from an off-site snapshot. */
  readonly restore?: ClusterRestoreProgress | undefined;
  /** The name of a removed machine that had the only known copy of the backup key. */
  readonly backupKeyLostWith?: string | undefined;
  readonly backupKeyDownloadedAtMs?: number | undefined;
  /** The latest error of a node if stripes repeatedly fail to be built. */
  readonly stripingFailure?: string;
  /** What keeps the leader's background work from finishing. */
  readonly work?: Pick<FleetProgress, "drain" | "failingCopies" | "failingTasks" | "isShortOfRoomToDissolve">;
  readonly encryption?: EncryptionView;
  readonly offsite?: OffsiteView | undefined;
  readonly outboundProblems?: readonly Finding[];
  readonly webhookProblems?: readonly Finding[];
  readonly auditProblems?: readonly Finding[];
  /** The current wall-clock time. */
  readonly nowMs: number;
}

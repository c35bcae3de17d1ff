import { isHoldfastError } from "@holdfast/base";
import { oldestFeatureLevel, readLevel } from "@holdfast/domain/kernel";
import { readerOf } from "@holdfast/domain/store";
import type { Logger } from "@holdfast/observability";
import type { ProjectionsStateMachine } from "./state-machine.ts";
import type { StoredTables } from "./stored-tables.ts";

/**
 * Writes a new snapshot file and drops the log entries that it covers, if the tables are at the oldest supported
 * feature level. Call this function before Raft starts.
 *
 * A cluster that was upgraded to version 0.1.0 can have log entries and a snapshot file from lower feature levels,
 * which this build can't apply. Without this step, a master that joins the cluster or rebuilds its tables would have to
 * apply them. The tables don't show whether a cluster was upgraded to 0.1.0 or created with it, so the log is dropped
 * in both cases.
 */
export async function dropOldLog(
  { projections, snapshotFile }: StoredTables,
  stateMachine: ProjectionsStateMachine,
  logger: Logger,
): Promise<void> {
  if (readLevel(readerOf(projections)) !== oldestFeatureLevel) return;
  const snapshot = await stateMachine.openDurableSnapshot();
  try {
    await snapshotFile.write(snapshot, async () => undefined);
    logger.info("master.snapshot_written", { index: snapshot.index });
  } catch (error) {
    // A full disk must not prevent the master from starting. `TableUpkeep` writes the snapshot file once there is free
    // space again.
    if (!isHoldfastError(error, "noSpace")) throw error;
    logger.warn("master.table_upkeep_failed", { kind: error.kind, message: error.message });
  } finally {
    await snapshot.close();
  }
  stateMachine.dropLogThrough(snapshot.index);
}

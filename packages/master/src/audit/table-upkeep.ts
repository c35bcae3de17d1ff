import { HoldfastError, isHoldfastError, isMaintenanceDue, minuteMs } from "@holdfast/base";
import type { Counter, Logger, Metrics } from "@holdfast/observability";
import type { RaftNode, RaftSettings } from "@holdfast/raft";
import { OnDemandWork, untilWoken, type Clock, type RestState, type Timers } from "@holdfast/runtime";
import type { ProjectionsStateMachine } from "../application/state-machine.ts";
import type { StoredTables } from "../application/stored-tables.ts";
import { isSnapshotDue, scrubIntervalMs } from "./plan.ts";

/**
 * A scrub or snapshot works for a few milliseconds and then pauses for this long, which leaves most of the time for
 * requests.
 */
const pauseMs = 20;
const scrubStepRows = 2048;
const snapshotRetryMs = minuteMs;
const fileCheckMs = minuteMs;

export interface TableUpkeepOptions {
  readonly tables: StoredTables;
  readonly stateMachine: ProjectionsStateMachine;
  readonly raft: Pick<RaftNode, "status">;
  readonly raftSettings: RaftSettings;
  /** See `scrubIntervalMs`. */
  readonly scrubIntervalMsMin: number | undefined;
  readonly isDiskLow: () => boolean;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly rest: RestState;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/**
 * Keeps the tables recoverable, and runs in the background on every master. It verifies the checksums of the tables and
 * the snapshot file. It also rewrites the snapshot file as the log grows, so that the tables can always be rebuilt from
 * that file and the log. Damaged rows are reported by the store itself when they are read. An idle master verifies its
 * files only in the daily maintenance.
 */
export class TableUpkeep {
  readonly #options: TableUpkeepOptions;
  readonly #work: OnDemandWork;
  readonly #scrubs: Counter;
  #scrubbedAtMs: number;
  #scrubStart: Uint8Array | undefined;
  #filesCheckedAtMs: number;
  #snapshotFailedAtMs = Number.NEGATIVE_INFINITY;
  /**
   * True if the snapshot file is damaged, or if another master's snapshot has replaced the state that the file holds.
   */
  #isSnapshotUseless = false;
  #isStopped = false;

  constructor(options: TableUpkeepOptions) {
    this.#options = options;
    const intervalMs = options.raftSettings.compactionCheckMs;
    this.#work = new OnDemandWork({ ...options, intervalMs }, () => this.#step());
    this.#filesCheckedAtMs = options.clock.monotonicMs();
    this.#scrubbedAtMs = this.#filesCheckedAtMs - options.tables.scrubAgeMs;
    this.#scrubStart = options.tables.scrubStart;
    this.#scrubs = options.metrics.counter({
      name: "holdfast_master_table_scrubs_total",
      help: "Number of times that all rows of the tables were read and found intact",
    });
    options.stateMachine.keepLogAfter(options.tables.snapshotFile.index);
    options.stateMachine.onReplaced(() => (this.#isSnapshotUseless = true));
    options.stateMachine.onWritten(() => this.#work.wake());
  }

  start(): void {
    this.#work.start(this.#options.raftSettings.compactionCheckMs);
  }

  /** Cancels the work in progress and waits until it has stopped. */
  stop(): Promise<void> {
    this.#isStopped = true;
    return this.#work.stop();
  }

  /** Checks the tables and renews the snapshot file if either is due. Returns the milliseconds until the next step. */
  async #step(): Promise<number> {
    const { tables, clock, rest, logger, scrubIntervalMsMin } = this.#options;
    const intervalMs = scrubIntervalMs(tables.projections.digest.rowCount, scrubIntervalMsMin);
    try {
      if (clock.monotonicMs() - this.#filesCheckedAtMs >= fileCheckMs) await this.#checkFiles();
      const ageMs = clock.monotonicMs() - this.#scrubbedAtMs;
      if (rest.isBusy ? ageMs >= intervalMs : isMaintenanceDue(clock.wallMs() - ageMs, clock.wallMs()))
        await this.#scrub();
      if (this.#isStopped) return untilWoken;
      const snapshotInMs = await this.#renewSnapshot();
      const scrubAtMs = rest.isBusy ? this.#scrubbedAtMs + intervalMs : untilWoken;
      const checkAtMs = Math.min(scrubAtMs, this.#filesCheckedAtMs + fileCheckMs);
      return Math.min(snapshotInMs, checkAtMs - clock.monotonicMs());
    } catch (error) {
      if (!isHoldfastError(error)) throw error;
      if (!this.#isStopped) logger.warn("master.table_upkeep_failed", { kind: error.kind, message: error.message });
      return 0;
    }
  }

  async #checkFiles(): Promise<void> {
    const { tables, clock } = this.#options;
    this.#filesCheckedAtMs = clock.monotonicMs();
    const path = await tables.projections.findMissingFile();
    if (path === undefined) return;
    // The snapshot file may have been deleted too, so the rows are saved while the open files can still be read.
    await this.#writeSnapshot().finally(() => tables.onDamage(`${path} is missing`));
  }

  async #scrub(): Promise<void> {
    const { tables, clock, timers, logger } = this.#options;
    this.#scrubbedAtMs = clock.monotonicMs();
    // Reading a row or a piece verifies its checksum. A continued scrub cannot notice missing rows, but every other
    // scrub and every backup does.
    const range = this.#scrubStart === undefined ? {} : { start: this.#scrubStart };
    this.#scrubStart = undefined;
    let rowCount = 0;
    for await (const [key] of tables.projections.range(range)) {
      if (++rowCount % scrubStepRows !== 0) continue;
      await timers.sleep(pauseMs);
      if (this.#isStopped) return tables.noteScrub(key);
    }
    this.#scrubs.add();
    await tables.noteScrub();
    try {
      for await (const _piece of tables.snapshotFile.pieces()) await this.#pause();
    } catch (error) {
      if (!isHoldfastError(error, "dataLoss")) throw error;
      logger.error("master.snapshot_damaged", { reason: error.message });
      this.#isSnapshotUseless = true;
    }
  }

  /**
   * Writes the snapshot file if it is due. Returns the milliseconds until the next check if the tables do not change.
   */
  async #renewSnapshot(): Promise<number> {
    const { tables, stateMachine, raft, raftSettings, clock, isDiskLow } = this.#options;
    const { snapshotFile, projections } = tables;
    if (this.#isSnapshotUseless) {
      this.#isSnapshotUseless = false;
      await snapshotFile.remove();
    }
    const { snapshotIndex: logStartIndex, logBytes } = raft.status();
    const isDue = isSnapshotDue({
      fileIndex: snapshotFile.index,
      logStartIndex,
      logBytes,
      appliedIndex: stateMachine.appliedIndex(),
      rowCount: projections.digest.rowCount,
      settings: raftSettings,
    });
    // After a failed write, check again later even if no snapshot is due now. Raft may then shorten its log at any
    // time, which makes a snapshot due.
    const retryInMs = this.#snapshotFailedAtMs + snapshotRetryMs - clock.monotonicMs();
    if (retryInMs > 0) return retryInMs;
    if (!isDue) return untilWoken;
    try {
      if (isDiskLow())
        throw new HoldfastError("noSpace", "there is not enough free space for a snapshot of the tables");
      await this.#writeSnapshot();
      return untilWoken;
    } catch (error) {
      // Let Raft shorten the log, which would otherwise fill the disk. The other masters and the backups still have the
      // data.
      stateMachine.keepLogAfter(undefined);
      this.#snapshotFailedAtMs = clock.monotonicMs();
      throw error;
    }
  }

  async #writeSnapshot(): Promise<void> {
    const { tables, stateMachine, logger } = this.#options;
    stateMachine.keepLogAfter(tables.snapshotFile.index);
    const snapshot = await stateMachine.openDurableSnapshot();
    await tables.snapshotFile.write(snapshot, () => this.#pause()).finally(() => snapshot.close());
    stateMachine.keepLogAfter(snapshot.index);
    logger.info("master.snapshot_written", { index: snapshot.index });
  }

  async #pause(): Promise<void> {
    await this.#options.timers.sleep(pauseMs);
    if (this.#isStopped) throw new HoldfastError("cancelled", "the master is stopping");
  }
}

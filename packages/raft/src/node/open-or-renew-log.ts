import { HoldfastError, ignoreHoldfastError, isHoldfastError } from "@holdfast/base";
import type { JoinState } from "../api.ts";
import { runOf } from "../core/log/term-runs.ts";
import type { LogIndex } from "../core/types.ts";
import { identityName } from "../log-store/identity.ts";
import type { LogBoot, LogStore } from "../log-store/log-store.ts";
import { openFileLogStore, type FileLogStoreOptions, type OpenedLog } from "../log-store/open-file-log-store.ts";
import { endRenewal, isRenewalRequested, requestRenewal, setLogAside } from "../log-store/set-aside.ts";
import { joiningStart } from "./membership/bootstrap.ts";

/** A log with which the node can start. */
export interface ReadyLog {
  readonly store: LogStore;
  readonly incarnation: Uint8Array;
  readonly joinState: JoinState;
}

export interface OpenOrRenewOptions {
  readonly log: FileLogStoreOptions;
  /** True if lost data cannot be recovered, because there are no other members or they cannot send snapshots. */
  readonly isIrreplaceable: boolean;
  /** Returns why the log does not match the state machine; undefined if it does. */
  readonly findMismatch: (log: LogStore, joinState: JoinState) => string | undefined;
  /** The state machine's applied index. */
  readonly appliedIndex: LogIndex;
  /**
   * Resolves when the other members have a leader, or when they turn out to be waiting for this node to found the
   * group.
   */
  readonly untilOthersLead: () => Promise<"led" | "unfounded">;
}

/**
 * Opens the log. A damaged log is never truncated, because the damaged part may contain acknowledged entries or votes.
 * If individual entries are unreadable, the leader sends them again (core/log-repair.ts). If the vote or the end of the
 * log is unknown, the whole log is set aside and the node rejoins the group with a new log. The node first waits until
 * the other members have a leader, because their logs may be damaged too, and recovery would then need every log.
 */
export async function openOrRenewLog(options: OpenOrRenewOptions): Promise<ReadyLog> {
  const { disk, directory, logger } = options.log;
  await disk.makeDirectory(directory);
  if (await isRenewalRequested(disk, directory)) return renew(options);
  try {
    return await openChecked(options);
  } catch (error) {
    if (!isHoldfastError(error, "dataLoss") || options.isIrreplaceable) throw error;
    logger.error("raft.log_unusable", { directory, message: error.message });
    return renew(options);
  }
}

async function openChecked(options: OpenOrRenewOptions): Promise<ReadyLog> {
  let opened = await openFileLogStore(options.log);
  try {
    if (isSnapshotUnfinished(opened.store, options.appliedIndex)) opened = await finishSnapshot(options, opened);
    const { store, incarnation } = opened;
    const joinState = joinStateOf(opened);
    const mismatch = joinState === "joining" ? undefined : options.findMismatch(store, joinState);
    if (mismatch === undefined) return { store, incarnation, joinState };
    throw new HoldfastError("dataLoss", mismatch);
  } catch (error) {
    await opened.store.close();
    throw error;
  }
}

function joinStateOf({ store, isDecided }: OpenedLog): JoinState {
  if (store.boot.logStart.membership.voters.length === 0) return "joining";
  return isDecided ? "member" : "undecided";
}

/**
 * Whether a crash interrupted the installation of a snapshot, so that the state machine has the snapshot but the log
 * does not record it yet.
 */
function isSnapshotUnfinished({ intent, boot }: LogStore, appliedIndex: LogIndex): boolean {
  if (intent === undefined || appliedIndex < intent.index || boot.logStart.index >= intent.index) return false;
  return termAt(boot, intent.index) !== intent.term;
}

function termAt(boot: LogBoot, index: LogIndex): number | undefined {
  if (index > boot.lastIndex || index <= boot.logStart.index) return undefined;
  return runOf(boot.termRuns, index)?.term;
}

async function finishSnapshot(options: OpenOrRenewOptions, { store }: OpenedLog): Promise<OpenedLog> {
  const { intent } = store;
  if (intent !== undefined) {
    options.log.logger.info("raft.snapshot_finished", { index: intent.index });
    await store.append({ snapshot: intent, append: [], mustSync: true });
  }
  await store.close();
  return openFileLogStore(options.log);
}

/** Sets the current log aside and creates a new one, with which the node joins the group again. */
async function renew(options: OpenOrRenewOptions): Promise<ReadyLog> {
  const { disk, directory, logger } = options.log;
  // If the identity file is missing, an earlier start already waited for a leader and was then interrupted.
  const group =
    (await disk.stat(`${directory}/${identityName}`)) === undefined ? "led" : await options.untilOthersLead();
  await requestRenewal(disk, directory);
  const lock = await disk.lockDirectory(directory);
  try {
    await setLogAside(disk, directory, logger);
  } finally {
    await lock.release();
  }
  const created = await openFileLogStore(options.log);
  try {
    if (group === "led") await created.store.append({ snapshot: joiningStart, append: [], mustSync: true });
    await endRenewal(disk, directory);
  } catch (error) {
    // A failure to close the log must not hide the reason why the renewal failed.
    await created.store.close().catch(ignoreHoldfastError);
    throw error;
  }
  await created.store.close();
  return openChecked(options);
}

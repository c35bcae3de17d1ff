import { sizeDelimitedDecodeStream } from "@bufbuild/protobuf/wire";
import { HoldfastError, hourMs, isHoldfastError, must, taskActors, type SuspensionReason } from "@holdfast/base";
import type { Label } from "@holdfast/proto/machines/v1/machines";
import { BackupRecordSchema, type BackupHeader } from "@holdfast/proto/master/v1/backup";
import {
  findIdentity,
  openSurvivor,
  restoreIdentity,
  type LogIndex,
  type PeerId,
  type RaftPorts,
  type Survivor,
  type Term,
} from "@holdfast/raft";
import { readProgress } from "../application/fold-entry.ts";
import type { ProjectionsPlace, ProjectionsStore } from "../application/projections-store.ts";
import { ProjectionsStateMachine } from "../application/state-machine.ts";
import { noteRepair, openStoredTables } from "../application/stored-tables.ts";
import { dataFormat, oldestDataFormat, tooOldError } from "../data-format/data-format.ts";
import type { DomainEvent } from "../domain/kernel/events.ts";
import { newestFeatureLevel } from "../domain/kernel/feature-level.ts";
import { listAllMachines, machineChanged } from "../domain/cluster/machines/state.ts";
import { etagSuffixFor } from "../domain/cluster/setup/initialise.ts";
import { recoveryPosition } from "../domain/cluster/setup/recovery.ts";
import { usageTable } from "../domain/kernel/state.ts";
import { readerOf, type TableReader } from "../domain/store/tables.ts";
import { encodeBatch } from "../event-codec/event-codec.ts";
import { decryptRecoveryRecords } from "../recovery-records/record-file.ts";
import { allProjections } from "../projections/all-projections.ts";
import { listBatches } from "../projections/event-log.ts";
import type { LogPosition } from "../domain/accounts/suspension/suspend.ts";
import { judgeLossless, judgeRestored, judgeSurvivor, type AccessVerdict } from "./judge-recovery.ts";
import { applyWithoutLog, recoverFiles, type RecoveredFiles } from "./recover-files.ts";
import { recoveryEvents } from "./recovery-events.ts";

/** The ports and the data folder of a master that is not running. */
export type RecoveryOptions = ProjectionsPlace & Pick<RaftPorts, "clock" | "random" | "logger">;

/** A summary of the data that a master has in its log and tables. */
export interface MasterKnowledge {
  readonly id: number;
  readonly otherIds: readonly number[];
  readonly fileCount: number;
  /** The wall-clock time of the last applied entry. */
  readonly lastChangeAtMs: number;
  /**
   * The term and index of the master's last log entry. The log with the higher term is newer. If the terms are equal,
   * the longer log is newer.
   */
  readonly lastTerm: number;
  readonly lastIndex: number;
  /** The number of entries in the master's log that `fileCount` and `lastChangeAtMs` do not reflect yet. */
  readonly unappliedCount: number;
  /** Describes any damage to the master's log that may have destroyed acknowledged entries. Empty if there is none. */
  readonly logDamage: string;
  /** Why the recovery has suspended all credentials; undefined if it has not, and in a dry run. */
  readonly suspension: SuspensionReason | undefined;
}

interface RestoreSources {
  readonly masterCount: number;
  /** The file of recovery records. */
  readonly records: () => AsyncIterable<Uint8Array>;
  /** True if the recovery records file is shorter than its recorded size and has therefore been truncated. */
  readonly areRecordsCut?: boolean;
}

interface RestoredAccess {
  /** Why the restore has suspended all credentials; undefined if it has not. */
  readonly suspension: SuspensionReason | undefined;
  /**
   * The time up to which access changes were replayed, in milliseconds since 1970, or undefined if none were replayed.
   */
  readonly accessThroughMs: number | undefined;
}

interface State {
  readonly store: ProjectionsStore;
  readonly machine: ProjectionsStateMachine;
}

/**
 * How far this machine's clock may be behind the time of the last change in the log. An hour is much more than the
 * clock difference that masters tolerate.
 */
const clockBehindMsMax = hourMs;

interface RecoveryRequest {
  /** If true, the recovery only reports what data the master has, and changes nothing. */
  readonly isDryRun: boolean;
  /** The log entries from this index on are not applied. */
  readonly discardFrom?: number;
  /** Where the recovery records on the master's machine end. */
  readonly recorded?: LogPosition | undefined;
}

/**
 * Makes a surviving master able to lead alone. Errors: `notFound` (not a master's folder), `precondition` (it is
 * running, knows nothing, has applied `discardFrom`, or the clock is wrong), `dataLoss`.
 */
export async function recoverMaster(options: RecoveryOptions, request: RecoveryRequest): Promise<MasterKnowledge> {
  const { isDryRun, discardFrom = Infinity, recorded } = request;
  const directory = `${options.data}/raft`;
  await restoreIdentity(options.disk, directory);
  const identity = await findIdentity(options.disk, directory);
  if (identity === undefined)
    throw new HoldfastError(
      "notFound",
      `${options.data} is not the folder of a master, such as data/master-1. Nothing was changed.`,
    );
  await using cleanup = new AsyncDisposableStack();
  const state = await openState(options, cleanup);
  const survivor = await openSurvivor({ ...identity, directory }, options, state.machine, discardFrom).catch(
    (error: unknown) => {
      throw isHoldfastError(error, "dataLoss") ? onlyRestoreHelps(options, error) : error;
    },
  );
  cleanup.defer(() => survivor.close());
  if (knowsNothing(state, survivor))
    throw new HoldfastError(
      "precondition",
      `${options.data} is new and knows nothing. Nothing was changed. Name the master that survived.`,
    );
  if (discardFrom <= state.machine.appliedIndex())
    throw new HoldfastError(
      "precondition",
      `This master has already applied entry ${discardFrom}, so it cannot discard it. Nothing was changed. Recover it without --discard-from.`,
    );
  const logDamage = describeLoss(state, survivor);
  const otherIds = survivor.members.filter((id) => id !== identity.peer);
  const knowsEverything = otherIds.length === 0 && logDamage === "" && discardFrom === Infinity;
  const suspension = isDryRun
    ? undefined
    : await leadAlone(options, state, survivor, {
        members: survivor.members,
        judge: (tables) =>
          knowsEverything && recorded === undefined ? judgeLossless(tables) : judgeSurvivor(tables, recorded),
      });
  return {
    id: identity.peer,
    otherIds,
    fileCount: readerOf(state.store).get(usageTable, [0])?.fileCount ?? 0,
    lastChangeAtMs: lastChangeAtMs(state),
    lastTerm: survivor.lastTerm,
    lastIndex: survivor.lastIndex,
    unappliedCount: Math.max(0, survivor.lastIndex - state.machine.appliedIndex()),
    logDamage,
    suspension,
  };
}

/**
 * Repairs a cluster's only master so that it can start after the log error given in `failure`. If the repair would lose
 * data, throws `dataLoss` instead, with a message that names the command to run. Errors from `recoverMaster` are passed
 * on.
 */
export async function repairLoneMaster(
  options: RecoveryOptions,
  { clusterId, peer, failure }: { readonly clusterId: string; readonly peer: number; readonly failure: Error },
): Promise<void> {
  const directory = `${options.data}/raft`;
  if (await restoreIdentity(options.disk, directory)) return noteRepair(options, failure.message);
  await using cleanup = new AsyncDisposableStack();
  const state = await openState(options, cleanup);
  if (state.machine.appliedIndex() === 0 && (await findIdentity(options.disk, directory)) === undefined)
    throw onlyRestoreHelps(options, failure);
  const survivor = await openSurvivor({ clusterId, peer, directory }, options, state.machine).catch(
    (error: unknown) => {
      throw isHoldfastError(error, "dataLoss") ? onlyRestoreHelps(options, failure) : error;
    },
  );
  cleanup.defer(() => survivor.close());
  if (knowsNothing(state, survivor)) throw onlyRestoreHelps(options, failure);
  if (survivor.damage?.isLossless !== true || survivor.members.some((id) => id !== peer))
    throw new HoldfastError(
      "dataLoss",
      `${failure.message}. Nothing was changed. This is the only master, and its newest changes may be lost. To see the time of its last known change and continue from there, run: npx holdfast master recover --data ${options.data}. If you have a newer backup: ${restoreSteps(options)}`,
    );
  await noteRepair(options, failure.message);
  await leadAlone(options, state, survivor, { members: survivor.members, judge: judgeLossless });
}

function restoreSteps({ data }: RecoveryOptions): string {
  return `move ${data} away, and start with --restore BACKUP, where BACKUP is the newest folder in backups. See "Recover from a failure" in the documentation (/help/administration/recover-from-a-failure).`;
}

function onlyRestoreHelps(options: RecoveryOptions, cause: Error): HoldfastError {
  const message = `${cause.message}. This master can't rebuild its tables. Nothing was deleted. If no other master is left, ${restoreSteps(options)}`;
  return new HoldfastError("dataLoss", message, { cause });
}

function knowsNothing({ machine }: State, { lastIndex }: Survivor): boolean {
  return lastIndex === 0 && machine.appliedIndex() === 0;
}

function describeLoss({ machine }: State, { damage, lastIndex }: Survivor): string {
  if (damage !== undefined) return damage.isLossless ? "" : damage.reason;
  return lastIndex < machine.appliedIndex() ? "its log ends before its tables do" : "";
}

/**
 * Creates master 1 in a new folder from a decrypted backup and a file of recovery records. The new master can become
 * leader without any other masters.
 *
 * Throws `invalidArgument` if the backup is too new or too old. May also throw `dataLoss`, `precondition` or any error
 * from reading `content`. After an error, the caller must remove the folder.
 */
export async function restoreMaster(
  options: RecoveryOptions,
  content: AsyncIterable<Uint8Array>,
  { masterCount, records, areRecordsCut = false }: RestoreSources,
): Promise<BackupHeader & RecoveredFiles & RestoredAccess> {
  await options.disk.makeDirectory(options.data);
  await using cleanup = new AsyncDisposableStack();
  const state = await openState(options, cleanup);
  const installation = await must(state.machine.snapshots, "the state can be replaced").begin();
  let header: BackupHeader | undefined;
  for await (const { record } of sizeDelimitedDecodeStream(BackupRecordSchema, content)) {
    if (record.case === "rows") await installation.add({ data: record.value, lastKey: new Uint8Array() });
    else if (record.case === "header" && record.value.format <= dataFormat) header = record.value;
    else
      throw new HoldfastError(
        "invalidArgument",
        "A newer version of Holdfast made this backup. Restore it with that one.",
      );
  }
  if (header === undefined) throw new HoldfastError("dataLoss", "This is no backup of Holdfast.");
  if (header.format < oldestDataFormat) throw tooOldError("This backup");
  const { clusterId, chunkSizeBytes, replication, joinSecret } = header;
  const nowMs = requireClock(options, Number(header.madeAtMs));
  if (header.index > 0n) await installation.install(Number(header.index) as LogIndex);
  else {
    await installation.discard();
    await applyWithoutLog(
      state,
      [
        { kind: "clusterInitialised", clusterId, chunkSizeBytes, replication, etagSuffix: etagSuffixFor(clusterId) },
        { kind: "featureLevelRaised", level: newestFeatureLevel },
        { kind: "backupKeyChanged", recipient: header.backupRecipient },
      ],
      nowMs,
    );
  }
  const decrypted = async function* (): AsyncGenerator<Label | undefined> {
    yield* decryptRecoveryRecords(records(), joinSecret);
    // The missing end of a truncated file counts as one damaged record.
    if (areRecordsCut) yield undefined;
  };
  const { access, ...recovered } = await recoverFiles(state, decrypted, nowMs);
  const place = { clusterId, peer: 1, directory: `${options.data}/raft` };
  const survivor = await openSurvivor(place, options, state.machine);
  cleanup.defer(() => survivor.close());
  const members = Array.from({ length: masterCount }, (_, position) => (position + 1) as PeerId);
  // Machines keep their roles, and get new masters when they report.
  const events = listAllMachines(readerOf(state.store))
    .filter(({ masters }) => masters.length > 0)
    .map((row) => machineChanged({ ...row, masters: [] }, "has no master after the restore"));
  const { knownVersionId } = recovered;
  const judge = (tables: TableReader) => judgeRestored(tables, access);
  const suspension = await leadAlone(options, state, survivor, { members, events, knownVersionId, judge });
  return { ...header, ...recovered, suspension, accessThroughMs: access.position.atMs };
}

async function openState(options: RecoveryOptions, cleanup: AsyncDisposableStack): Promise<State> {
  const store = (await openStoredTables(options)).projections;
  cleanup.defer(() => store.close());
  const machine = new ProjectionsStateMachine({
    store,
    formats: store,
    logger: options.logger,
    projections: allProjections,
    pause: async () => undefined,
    replacing: { begin: () => store.replace(), forget: () => undefined },
  });
  return { store, machine };
}

function lastChangeAtMs({ store }: State): number {
  return listBatches(readerOf(store), { beforeIndex: 0, eventsMin: 1 })[0]?.atMs ?? 0;
}

/** Returns the current time, from which new ids are derived. Errors: `precondition` if the clock is far behind. */
function requireClock({ clock }: RecoveryOptions, changedAtMs: number): number {
  const nowMs = Math.floor(clock.wallMs());
  if (nowMs >= changedAtMs - clockBehindMsMax) return nowMs;
  throw new HoldfastError("precondition", "The clock of this machine is behind the last change. Set it first.");
}

/**
 * Applies the survivor's log, and begins a new epoch with the survivor as the only voter. If credentials were
 * suspended, returns the reason.
 */
async function leadAlone(
  options: RecoveryOptions,
  state: State,
  survivor: Survivor,
  start: {
    readonly members: readonly PeerId[];
    readonly events?: readonly DomainEvent[];
    /** Judges the tables after the whole log has been applied. */
    readonly judge: (tables: TableReader) => AccessVerdict;
    /** The version up to which nothing is missing. The default is the newest version in the tables. */
    readonly knownVersionId?: number;
  },
): Promise<SuspensionReason | undefined> {
  const { members, events = [] } = start;
  const nowMs = requireClock(options, lastChangeAtMs(state));
  await survivor.applyAll();
  const verdict = start.judge(readerOf(state.store));
  const { appliedIndex, leadTerm, atMs } = readProgress(readerOf(state.store));
  const { index, term } = recoveryPosition({ index: appliedIndex, term: Math.max(leadTerm, survivor.term) }, nowMs);
  const data = encodeBatch({
    requestId: "",
    actor: taskActors.recovery,
    // The recovery does not advance the time in the log. The masters do that later, once they have compared their
    // clocks.
    atMs,
    datedAtMs: nowMs,
    events: [...(await recoveryEvents(state.store, index, start.knownVersionId)), ...events, ...verdict.events],
    outcome: new Uint8Array(),
    sequence: 1,
  });
  await survivor.leadAlone({ index: index as LogIndex, term: term as Term, data }, members);
  return verdict.suspension;
}

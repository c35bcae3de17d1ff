import { sizeDelimitedDecodeStream } from "@bufbuild/protobuf/wire";
import {
  dataFormat,
  HoldfastError,
  must,
  oldestDataFormat,
  type RestoredAccess,
  type RestoreStart,
} from "@holdfast/base";
import { tooOldError } from "@holdfast/catalogue/format";
import {
  chunkTable,
  decideStartRestore,
  etagSuffixFor,
  listAllMachines,
  machineChanged,
} from "@holdfast/domain/cluster";
import { newestFeatureLevel, replicationOf, type DomainEvent } from "@holdfast/domain/kernel";
import { readerOf, type TableReader } from "@holdfast/domain/store";
import type { Label } from "@holdfast/proto/machines/v1/machines";
import { BackupRecordSchema, type BackupHeader } from "@holdfast/proto/master/v1/backup";
import { openSurvivor, type LogIndex, type PeerId } from "@holdfast/raft";
import { tableRange } from "../indexes/table-range.ts";
import { decryptRecoveryRecords } from "../recovery-records/record-file.ts";
import { judgeRestored } from "./judge-recovery.ts";
import { applyWithoutLog, recoverFiles, type RecoveredFiles } from "./recover-files.ts";
import { type RecoveryOptions, type State, openState, requireClock, leadAlone } from "./offline-master.ts";

interface RestoreSources {
  readonly masterCount: number;
  /** Reads the file of recovery records. It is called once for each pass over the file. */
  readonly records: () => AsyncIterable<Uint8Array>;
  /** True if the recovery records file is shorter than its recorded size and has therefore been truncated. */
  readonly areRecordsCut?: boolean;
  /** Set if the backup is an off-site snapshot, in which case none of the cluster's machines exists any more. */
  readonly offsite?: RestoreStart;
}

/** The most chunks that one `replicasForgotten` event lists. */
const forgottenChunksMax = 512;

/**
 * Creates master 1 in a new folder from a decrypted backup and a file of recovery records. The new master can become
 * leader without any other masters. The result's `replication` is the number of replicas that the restored cluster keeps.
 *
 * Throws `invalidArgument` if the backup is too new or too old. May also throw `dataLoss`, `precondition` or any error
 * from reading `content`. After an error, the caller must remove the folder.
 */
export async function restoreMaster(
  options: RecoveryOptions,
  content: AsyncIterable<Uint8Array>,
  { masterCount, records, areRecordsCut = false, offsite }: RestoreSources,
): Promise<BackupHeader & RecoveredFiles & RestoredAccess & { readonly restoredAtMs: number }> {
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
        "This backup was created by a newer version of Holdfast. Restore it with that version.",
      );
  }
  if (header === undefined) throw new HoldfastError("dataLoss", "This file is not a Holdfast backup.");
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
  const events = offsite === undefined ? releaseMasters(state) : await forgetOldMachines(state, offsite, nowMs);
  const place = { clusterId, peer: 1, directory: `${options.data}/raft` };
  const survivor = await openSurvivor(place, options, state.machine);
  cleanup.defer(() => survivor.close());
  const members = Array.from({ length: masterCount }, (_, position) => (position + 1) as PeerId);
  const { knownVersionId } = recovered;
  const judge = (tables: TableReader) => judgeRestored(tables, access);
  const suspension = await leadAlone(options, state, survivor, { members, events, knownVersionId, judge });
  const restored = { ...header, replication: replicationOf(readerOf(state.store)) };
  return { ...restored, ...recovered, suspension, accessThroughMs: access.position.atMs, restoredAtMs: nowMs };
}

/** The restored machines keep their roles. Each of them is assigned a new master when it next reports to the leader. */
function releaseMasters({ store }: State): readonly DomainEvent[] {
  return listAllMachines(readerOf(store))
    .filter(({ masters }) => masters.length > 0)
    .map((row) => machineChanged({ ...row, masters: [] }, "has no master after the restore"));
}

/**
 * Forgets every replica before the master starts, so that the cluster never relies on one that no longer exists. Returns
 * the events that remove the old machines and start the restore.
 */
async function forgetOldMachines(state: State, start: RestoreStart, nowMs: number): Promise<readonly DomainEvent[]> {
  const chunkIds: number[] = [];
  const forget = () => applyWithoutLog(state, [{ kind: "replicasForgotten", chunkIds: chunkIds.splice(0) }], nowMs);
  for await (const [[chunkId]] of tableRange(state.store, chunkTable))
    if (chunkIds.push(chunkId) === forgottenChunksMax) await forget();
  if (chunkIds.length > 0) await forget();
  return decideStartRestore(readerOf(state.store), start);
}

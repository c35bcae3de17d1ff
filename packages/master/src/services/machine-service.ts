import { createHash } from "node:crypto";
import { create, toBinary } from "@bufbuild/protobuf";
import { describeSuspension, HoldfastError, must, ok, plainBytes } from "@holdfast/base";
import {
  AwaitRevocationResponseSchema,
  FetchBackupResponseSchema,
  FetchLabelsResponseSchema,
  LogPositionSchema,
  MachineService,
  ReportRequestSchema,
  ReportResponseSchema,
  RollbackNoticeSchema,
  type FetchLabelsRequest,
  type FetchLabelsResponse,
  type ReportResponse,
  type RollbackNotice,
} from "@holdfast/proto/machines/v1/machines";
import { messageOf, plainOf } from "@holdfast/proto/plain";
import { serve, type ServedService } from "@holdfast/rpc";
import type { KeyValueStore, Random, Timers } from "@holdfast/runtime";
import { readProgress } from "../application/fold-entry.ts";
import type { Submitter } from "../application/submission.ts";
import type { StagingController } from "../controllers/staging/staging-controller.ts";
import { compareRecords, type LogPosition } from "../domain/accounts/suspension/suspend.ts";
import { decideReport, findMachine } from "../domain/cluster/machines/decide-report.ts";
import { backupKeyTable, isReachableUrl, listAllMachines, type MachineRow } from "../domain/cluster/machines/state.ts";
import { describeRollback, isCertain, rollbackTable } from "../domain/cluster/setup/rollback.ts";
import { featureLevels, hasLevel } from "../domain/kernel/feature-level.ts";
import { requestInteger } from "../domain/kernel/request.ts";
import { clusterTable, idFloorCounter, readCounter } from "../domain/kernel/state.ts";
import { readerOf, type TableReader } from "../domain/store/tables.ts";
import { requireLeader, type Leadership } from "../observed/leadership.ts";
import type { MachineObserver } from "../observed/machine-observer.ts";
import { listRecoveryRecords, positionAfter } from "../recovery-records/list-records.ts";
import { RecentListings } from "../recovery-records/recent-listings.ts";
import { encryptRecoveryRecords } from "../recovery-records/record-file.ts";
import type { RevocationTracker } from "../recovery-records/revocations.ts";
import { streamBackup, type BackupSources } from "./backup-service.ts";
import type { JoinGate } from "./fleet/join-gate.ts";

export interface MachineServiceOptions extends BackupSources {
  readonly store: KeyValueStore;
  readonly submitter: Submitter;
  readonly leadership: Leadership;
  readonly joinGate: JoinGate;
  readonly machines: MachineObserver;
  readonly staging: Pick<StagingController, "untilMoved">;
  readonly revocations: Pick<RevocationTracker, "awaitRevocation">;
  readonly timers: Timers;
  readonly random: Random;
  readonly preset: () => { readonly name: string; readonly isChosen: boolean };
}

const pieceBytes = 256 << 10;
/** A supervisor needs four streams. The rest is a margin for streams that broke unnoticed. */
const streamsPerMachineMax = 6;
const reportBytesMax = 64 << 10;

/** Creates the service that the supervisors of all machines call. */
export function createMachineService(options: MachineServiceOptions): ServedService {
  const { store, submitter, leadership, gate, machines, members, clock } = options;
  const tables = readerOf(store);
  const streamCounts = new Map<number, number>();
  const listings = new RecentListings();
  return serve(MachineService, {
    async report(report, { signal }) {
      requireLeader(leadership);
      if (toBinary(ReportRequestSchema, report).length > reportBytesMax)
        throw new HoldfastError("tooLarge", "The machine's report is too large.");
      const secretSha256 = hashSecret(report.secret);
      const proof = options.joinGate(report.credential);
      const isAway = (machineId: number): boolean => machines.livenessOf(machineId) === "away";
      const decide = (state: TableReader, { atMs }: { readonly atMs: number }) =>
        decideReport(state, report, { secretSha256, proof, atMs, isAway, memberIds: members().map(({ id }) => id) });
      // A dry run refuses unknown machines before they can cause a Raft round trip.
      const decided = decide(tables, { atMs: clock.wallMs() });
      if (!decided.ok) throw new HoldfastError(decided.error.kind, decided.error.message);
      if (decided.value.events.length > 0) await submitter.submit({ actor: "supervisor", decide });
      // The supervisor stops any master that the response does not list, so a deposed leader must not respond.
      await gate.pass({ atLeastIndex: 0, signal });
      const row = must(findMachine(tables, secretSha256), "an admitted machine is in the tables");
      machines.note(row.machineId, report.condition);
      const earlier = row.isRemoved ? undefined : report.condition?.earlierLabelsPosition;
      if (earlier !== undefined) await submitComparison(options, secretSha256, plainOf(LogPositionSchema, earlier));
      return answerTo(row, report.needsKeys, options);
    },

    async *fetchLabels(request, { signal }) {
      using _stream = openStream(tables, request.secret, streamCounts);
      yield* streamRecoveryRecords(options, listings, request, signal);
    },

    async awaitRevocation({ secret, recorded }, { signal }) {
      requireLeader(leadership);
      using stream = openStream(tables, secret, streamCounts);
      if (recorded?.idFloor !== BigInt(readCounter(tables, idFloorCounter)))
        throw new HoldfastError("unavailable", "The machine's recovery records are from before the last recovery.");
      const changeNumber = requestInteger(recorded.changeNumber, "change_number");
      await options.revocations.awaitRevocation(stream.machineId, changeNumber, signal);
      return create(AwaitRevocationResponseSchema);
    },

    async *fetchBackup({ secret, isWithoutRows }, { signal }) {
      using _stream = openStream(tables, secret, streamCounts);
      const key = tables.get(backupKeyTable, []);
      if (key === undefined) throw new HoldfastError("precondition", "The cluster does not have a backup key yet.");
      const replication = tables.get(clusterTable, [])?.replication ?? 1;
      const withoutRows = isWithoutRows ? { replication, backupRecipient: key.recipient } : undefined;
      for await (const data of streamBackup(options, key.recipient, signal, withoutRows))
        yield create(FetchBackupResponseSchema, { data });
    },
  });
}

/**
 * Compares the recovery records that a machine had before the last recovery with the recovered state, and commits the
 * result.
 */
async function submitComparison(
  { store, submitter }: MachineServiceOptions,
  secretSha256: Uint8Array,
  recorded: LogPosition,
): Promise<void> {
  const compare = (tables: TableReader) => compareRecords(tables, secretSha256, recorded);
  if (compare(readerOf(store)).length === 0) return;
  await submitter.submit({ actor: "supervisor", decide: (tables) => ok({ events: compare(tables), outcome: {} }) });
}

async function* streamRecoveryRecords(
  { backup, gate, store, staging, timers, random }: MachineServiceOptions,
  listings: RecentListings,
  { afterVersionId, afterChangeNumber }: FetchLabelsRequest,
  signal: AbortSignal,
): AsyncGenerator<FetchLabelsResponse> {
  const joinSecret = backup?.cluster.joinSecret ?? "";
  if (joinSecret === "")
    throw new HoldfastError(
      "precondition",
      "Recovery records cannot be encrypted, because the cluster has no join secret.",
    );
  const from = {
    versionId: requestInteger(afterVersionId, "after_version_id"),
    changeNumber:
      afterChangeNumber === undefined ? undefined : requestInteger(afterChangeNumber, "after_change_number"),
  };
  await gate.pass({ atLeastIndex: 0, signal });
  // Waiting keeps the records small, because the record of a staged file contains the file's content.
  await staging.untilMoved();
  const hasRows = hasLevel(readerOf(store), featureLevels.isolation);
  await using cleanup = new AsyncDisposableStack();
  const { to, records } = await listings.after(from, async (position) => {
    const snapshot = cleanup.adopt(await store.snapshot(), (taken) => taken.close());
    const encrypted = async function* (): AsyncGenerator<Uint8Array> {
      for await (const group of listRecoveryRecords(snapshot, position, () => timers.sleep(0, signal)))
        yield encryptRecoveryRecords(group, joinSecret, random);
    };
    return { to: positionAfter(readerOf(snapshot), position), records: encrypted() };
  });
  const reached = messageOf(FetchLabelsResponseSchema, {
    throughVersionId: to.versionId,
    throughChangeNumber: to.changeNumber,
    needsFullListing: to.needsFullListing,
    hasRows,
  });
  yield reached;
  for await (const record of records)
    for (let at = 0; at < record.length; at += pieceBytes)
      yield { ...reached, data: record.subarray(at, at + pieceBytes) };
}

/** Builds the answer to a machine's report. It includes only the keys that the machine's roles need. */
function answerTo(
  row: MachineRow,
  needsKeys: boolean,
  { store, members, backup, preset, clock }: MachineServiceOptions,
): ReportResponse {
  const { name, hasGateway } = row;
  if (row.isRemoved && row.masters.length === 0) return create(ReportResponseSchema, { name, isRemoved: true });
  const tables = readerOf(store);
  const machines = listAllMachines(tables);
  const started = machines.flatMap(({ masters }) => masters).filter(({ address }) => address !== "");
  // An address that a machine has reported takes precedence, because it is newer than the address that Raft uses.
  const addressById = new Map([...members(), ...started].map(({ id, address }) => [id, address]));
  const { joinSecret = "", authority = "", sealingKeys = "" } = (needsKeys ? backup?.cluster : undefined) ?? {};
  const { name: presetName, isChosen } = preset();
  return create(ReportResponseSchema, {
    name,
    masterIds: row.masters.map(({ id }) => id),
    hasGateway,
    masters: [...addressById].map(([id, address]) => ({ id, address })),
    gatewayUrls: [...new Set(machines.map(({ gatewayUrl }) => gatewayUrl).filter(isReachableUrl))],
    chunkSizeBytes: tables.get(clusterTable, [])?.chunkSizeBytes ?? 0,
    preset: presetName,
    isPresetChosen: isChosen,
    idFloor: BigInt(readCounter(tables, idFloorCounter)),
    index: BigInt(readProgress(tables).appliedIndex),
    backupRecipient: tables.get(backupKeyTable, [])?.recipient ?? "",
    rollback: rollbackNoticeOf(tables, clock.wallMs()),
    ...(hasGateway ? { joinSecret } : {}),
    ...(row.wantsMaster ? { joinSecret, authority, sealingKeys } : {}),
  });
}

function rollbackNoticeOf(tables: TableReader, nowMs: number): RollbackNotice | undefined {
  const rollback = tables.get(rollbackTable, []);
  if (rollback === undefined) return undefined;
  const { index, atMs, evidence } = rollback;
  const { title, cause } = describeRollback(evidence);
  const consequence = isCertain(evidence)
    ? describeSuspension("rolledBack").title
    : "If you restored a snapshot, start Holdfast once with --rolled-back";
  const message = `${title}. ${cause}. ${consequence}. See /help/administration/recover-from-a-failure in the web app.`;
  return messageOf(RollbackNoticeSchema, { index, ageMs: Math.max(0, Math.floor(nowMs - atMs)), message });
}

/**
 * Authenticates a machine and counts its long-running call until the result is disposed. The number of these calls is
 * limited, because most of them hold a snapshot of the tables. Errors: `denied`, `tooBusy`.
 */
function openStream(
  tables: TableReader,
  secret: string,
  counts: Map<number, number>,
): Disposable & { readonly machineId: number } {
  const row = findMachine(tables, hashSecret(secret));
  if (row?.isRemoved !== false) throw new HoldfastError("denied", "This machine is not a member of the cluster.");
  const count = (): number => counts.get(row.machineId) ?? 0;
  if (count() >= streamsPerMachineMax)
    throw new HoldfastError("tooBusy", "This machine has too many open streams. Try again later.");
  counts.set(row.machineId, count() + 1);
  return { machineId: row.machineId, [Symbol.dispose]: () => void counts.set(row.machineId, count() - 1) };
}

/** Returns the hash under which a machine's secret is stored. Errors: `unauthenticated` if it is malformed. */
function hashSecret(secret: string): Uint8Array {
  if (!/^[0-9a-f]{64}$/.test(secret))
    throw new HoldfastError("unauthenticated", "A machine secret must consist of 64 hex digits.");
  return plainBytes(createHash("sha256").update(secret).digest());
}

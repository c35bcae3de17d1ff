import { create } from "@bufbuild/protobuf";
import { copyAdvice, describeSuspension } from "@holdfast/base";
import {
  backupKeyDutyOf,
  backupKeyTable,
  describeRollback,
  hasLeft,
  isCertain,
  isCopiedFolder,
  isReachableUrl,
  lacksBackupKey,
  listAllMachines,
  rollbackTable,
  type MachineRow,
} from "@holdfast/domain/cluster";
import { clusterTable, idFloorCounter, isCopy, readCounter } from "@holdfast/domain/kernel";
import { readerOf, type TableReader } from "@holdfast/domain/store";
import {
  BackupKeyOrder_Duty,
  BackupKeyOrderSchema,
  ReportResponseSchema,
  RollbackNoticeSchema,
  type BackupKeyOrder,
  type ReportResponse,
  type RollbackNotice,
  type StoredBackupKey,
} from "@holdfast/proto/machines/v1/machines";
import { messageOf } from "@holdfast/proto/plain";
import type { KeyValueStore } from "@holdfast/runtime";
import { readProgress } from "../../application/fold-entry.ts";
import type { MachineObserver } from "../../observed/machine-observer.ts";
import type { BackupSources } from "../backup-service.ts";

export interface AnswerSources extends BackupSources {
  readonly store: KeyValueStore;
  readonly preset: () => { readonly name: string; readonly isChosen: boolean };
}

/** Builds the answer to a machine's report. It includes only the keys that the machine's roles need. */
export function answerTo(
  row: MachineRow,
  needsKeys: boolean,
  { store, members, backup, preset, clock }: AnswerSources,
): ReportResponse {
  const { name, hasGateway } = row;
  const tables = readerOf(store);
  if (hasLeft(tables, row)) return create(ReportResponseSchema, { name, isRemoved: true });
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
    // Only one machine is asked, because each would create a different key.
    needsBackupKey:
      lacksBackupKey(tables) && machines.find(({ wantsMaster }) => wantsMaster)?.machineId === row.machineId,
    rollback: rollbackNoticeOf(tables, clock.wallMs()),
    ...(hasGateway ? { joinSecret } : {}),
    ...(row.wantsMaster ? { joinSecret, authority, sealingKeys } : {}),
  });
}

/** Tells a machine how to keep the backup key, and passes the key on if the machine should have it but does not. */
export function orderBackupKey(
  tables: TableReader,
  row: MachineRow,
  stored: StoredBackupKey,
  machines: Pick<MachineObserver, "backupIdentityOf">,
): BackupKeyOrder {
  const duty = backupKeyDutyOf(tables, row);
  const recipient = tables.get(backupKeyTable, [])?.recipient ?? "";
  const mayHaveKey = duty === BackupKeyOrder_Duty.HOLD || duty === BackupKeyOrder_Duty.KEEP_COPY;
  const identity = mayHaveKey && stored.recipient !== recipient ? machines.backupIdentityOf(recipient) : undefined;
  return create(BackupKeyOrderSchema, { duty, identity: identity ?? "" });
}

function rollbackNoticeOf(tables: TableReader, nowMs: number): RollbackNotice | undefined {
  const rollback = tables.get(rollbackTable, []);
  if (rollback === undefined) return undefined;
  const { index, atMs, evidence } = rollback;
  const { title, cause } = describeRollback(evidence);
  const consequence = isCertain(evidence)
    ? describeSuspension("rolledBack").title
    : "If the data is from an older disk image, start Holdfast once with --rolled-back";
  const page = isCopiedFolder(evidence) ? "move-or-copy-a-server" : "recover-from-a-failure";
  const message = `${title}. ${cause}. ${consequence}. ${isCopy(tables) ? `${copyAdvice} ` : ""}See /help/administration/${page} in the web app.`;
  return messageOf(RollbackNoticeSchema, { index, ageMs: Math.max(0, Math.floor(nowMs - atMs)), message });
}

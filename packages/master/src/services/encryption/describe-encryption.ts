/** The encryption of the cluster and of each machine, as the overview shows it. */
import { backupKeyIdOf } from "@holdfast/base";
import {
  backupKeyTable,
  encryptionOf,
  findMachine,
  hasUnlockSecret,
  isBackupKeyConfirmed,
  isEncryptionInUse,
  listAllMachines,
  listNodes,
  machineOfNode,
  readEncryptionSettings,
  readEncryptionStatus,
} from "@holdfast/domain/cluster";
import type { TableReader } from "@holdfast/domain/store";
import {
  ClusterEncryptionSchema,
  MachineEncryptionSchema,
  WaitingMachineSchema,
  type ClusterEncryption,
  type WaitingMachine,
} from "@holdfast/proto/encryption/v1/encryption";
import type { Machine } from "@holdfast/proto/machines/v1/machines";
import { messageOf } from "@holdfast/proto/plain";
import type { UnlockObserver } from "../../observed/unlock-observer.ts";

/** What the overview needs to know about encryption, in addition to the state of each machine. */
export interface EncryptionView {
  readonly cluster: ClusterEncryption;
  readonly isBackupKeyConfirmed: boolean;
  /** The nodes that run on a machine's host but not in its data folder, so that its encryption does not cover them. */
  readonly separateNodeNames: readonly string[];
  /** The machines whose unlock secret was deleted, with the leader time and the log index of the deletion. */
  readonly revoked: readonly { readonly name: string; readonly atMs: number; readonly index: number }[];
}

/** Reads the encryption of the whole cluster. */
export function viewEncryption(tables: TableReader, unlocks: UnlockObserver): EncryptionView {
  const { mode, limitMs } = readEncryptionSettings(tables);
  return {
    cluster: messageOf(ClusterEncryptionSchema, {
      isInUse: isEncryptionInUse(tables),
      areAllEncrypted: readEncryptionStatus(tables).areAllEncrypted,
      unattended: { mode, limitMs },
      waiting: readWaiting(tables, unlocks),
    }),
    isBackupKeyConfirmed: isBackupKeyConfirmed(tables),
    separateNodeNames: listNodes(tables)
      .filter((node) => machineOfNode(listAllMachines(tables), node)?.nodeIds.includes(node.nodeId) === false)
      .map(({ name }) => name),
    revoked: listAllMachines(tables).flatMap(({ machineId, name }) => {
      const { revokedAtMs: atMs, revokedIndex: index } = encryptionOf(tables, machineId);
      return index === 0 ? [] : [{ name, atMs, index }];
    }),
  };
}

/** Adds the state of its encryption to a machine of the overview. */
export function withEncryption(tables: TableReader, machine: Machine): Machine {
  const { machineId, condition } = machine;
  const { protection, hasDiskKey, backupKeyIds, lastUnlockedAtMs } = encryptionOf(tables, machineId);
  const recipient = tables.get(backupKeyTable, [])?.recipient;
  const encryption = messageOf(MachineEncryptionSchema, {
    // The tables do not record machines that have never been encrypted.
    protection: condition?.encryption?.protection ?? protection,
    hasDiskKey,
    hasUnlockSecret: hasUnlockSecret(tables, machineId),
    needsOldBackupKey: hasDiskKey && recipient !== undefined && !backupKeyIds.includes(backupKeyIdOf(recipient)),
    lastUnlockedAtMs,
  });
  return { ...machine, encryption };
}

/** Lists the machines that this master would unlock after an approval. */
export function listWaitingMachines(tables: TableReader, unlocks: UnlockObserver): WaitingMachine[] {
  return readWaiting(tables, unlocks).map((waiting) => messageOf(WaitingMachineSchema, waiting));
}

function readWaiting(tables: TableReader, unlocks: UnlockObserver) {
  return unlocks.listWaiting().flatMap((request) => {
    const row = findMachine(tables, request.machineId);
    if (row === undefined || !hasUnlockSecret(tables, row.machineId)) return [];
    return [{ ...request, name: row.name, lastHost: row.host, offlineMs: unlocks.presenceOf(row.machineId).offlineMs }];
  });
}

/**
 * Decides whether credentials must be suspended after a restore or a recovery, because revocations may have been lost
 * (ADR 80).
 */
import type { SuspensionReason } from "@holdfast/base";
import { isLater, revokeJoinTokens, suspendAccess, type LogPosition } from "@holdfast/domain/accounts";
import { isCertain, listMachines } from "@holdfast/domain/cluster";
import type { DomainEvent } from "@holdfast/domain/kernel";
import type { TableReader } from "@holdfast/domain/store";
import { RollbackEvidence } from "@holdfast/proto/events/v1/cluster";
import { positionOf } from "../recovery-records/recorded-state.ts";
import type { RecoveredAccess } from "./recover-files.ts";

/** The events with which the new log begins. If the events suspend credentials, `suspension` gives the reason. */
export interface AccessVerdict {
  readonly suspension: SuspensionReason | undefined;
  readonly events: readonly DomainEvent[];
}

/**
 * Returns the verdict for a restore. In a single-machine cluster, the machine has seen every change. In a larger
 * cluster, this machine may have missed changes while offline, so credentials are suspended until the other machines
 * have compared their records (`compareRecords`).
 */
export function judgeRestored(tables: TableReader, { position, flaw, machines }: RecoveredAccess): AccessVerdict {
  const suspension = flaw ?? (machines.length > 1 ? "unverified" : undefined);
  const revocations = suspension === undefined ? revokeJoinTokens(tables) : suspendAccess(tables, suspension);
  const witnesses = flaw === undefined ? witnessesAmong(machines) : [];
  const { idFloor, changeNumber } = position;
  // Even intact records can lack the last second of changes to files.
  const noted = { kind: "recoveryNoted", idFloor, changeNumber, witnesses, mayHaveLostChanges: true } as const;
  return { suspension, events: [...revocations, noted, { kind: "markedAsCopy" }] };
}

/**
 * Returns the verdict for a surviving master, which may be missing the latest changes. `recorded` is the log position
 * at which the recovery records on the master's machine end, or undefined if the machine has no records.
 */
export function judgeSurvivor(tables: TableReader, recorded: LogPosition | undefined): AccessVerdict {
  const position = positionOf(tables);
  const flaw = recorded === undefined ? "recordsMissing" : isLater(recorded, position) ? "recordsNewer" : undefined;
  return judgeRestored(tables, { position, flaw, machines: listMachines(tables) });
}

/** Returns the verdict for a cluster's only master when no data has been lost. */
export function judgeLossless(tables: TableReader): AccessVerdict {
  const noted = { kind: "recoveryNoted", ...positionOf(tables), witnesses: [] } as const;
  return { suspension: undefined, events: [noted] };
}

/**
 * Returns the events that record a rollback. `tables` holds the state before the new epoch begins. If the rollback is
 * certain, access is suspended immediately. If the rollback is only suspected, access is suspended as soon as a machine
 * reports recovery records that are newer than the tables.
 */
export function judgeRollback(
  tables: TableReader,
  { evidence, beginsEpoch }: { readonly evidence: RollbackEvidence; readonly beginsEpoch: boolean },
): readonly DomainEvent[] {
  const witnesses = isCertain(evidence) ? [] : witnessesAmong(listMachines(tables));
  const events: DomainEvent[] = [{ kind: "rollbackNoted", evidence }];
  if (beginsEpoch) events.push({ kind: "recoveryNoted", ...positionOf(tables), witnesses });
  // A node is not trusted enough to stop the backups and the alerts.
  if (evidence !== RollbackEvidence.NODE_AHEAD) events.push({ kind: "markedAsCopy" });
  return isCertain(evidence) ? [...events, ...suspendAccess(tables, "rolledBack")] : events;
}

/** Lists the machines that can confirm that no change was lost. A machine appears once for each of its masters. */
function witnessesAmong(machines: RecoveredAccess["machines"]): readonly Uint8Array[] {
  return machines.flatMap(({ masters, secretSha256 }) => masters.map(() => secretSha256));
}

import { dayMs, minuteMs, ok, secondMs } from "@holdfast/base";
import { UnattendedUnlock_Mode as Mode, UnlockOutcome } from "@holdfast/proto/encryption/v1/encryption";
import type { ReportRequest } from "@holdfast/proto/machines/v1/machines";
import type { DecideResult } from "../../kernel/decision.ts";
import type { DomainEvent, EventOf } from "../../kernel/events.ts";
import { decided, invalid, refuse, unchanged } from "../../kernel/refusals.ts";
import type { TableReader } from "../../store/tables.ts";
import { backupKeyTable, findAnyMachine, findMachine } from "../machines/state.ts";
import { confirmedRecipientOf, readEncryptionSettings, type Unattended } from "./settings.ts";
import { encryptionOf, isEncrypted } from "./state.ts";

const limitMsMax = 30 * dayMs;
/** Several masters note the same unlock. Their notes count as one if they are at most this far apart. */
const sameUnlockMs = 5 * secondMs;
/** A machine that is not let in keeps asking. The timeline repeats the same warning at most this often. */
const sameWarningMs = 10 * minuteMs;
const unlockingOutcomes: readonly number[] = [
  UnlockOutcome.UNATTENDED,
  UnlockOutcome.AFTER_APPROVAL,
  UnlockOutcome.WITH_BACKUP_KEY,
];

/** Whether an outcome means that the machine was unlocked. */
export function isUnlocking(outcome: UnlockOutcome): boolean {
  return unlockingOutcomes.includes(outcome);
}

export interface EncryptionReportContext {
  readonly atMs: number;
  /** Whether the machine has the join secret, and may therefore vouch for the backup key. */
  readonly isTrusted: boolean;
  /** The report's new unlock secret in encrypted form, if it has one. */
  readonly encryptedSecret?: Uint8Array | undefined;
}

/** Returns the events for the encryption in a machine's report. A machine that was never encrypted causes none. */
export function eventsOfEncryptionReport(
  tables: TableReader,
  machineId: number,
  { condition, diskKey }: ReportRequest,
  context: EncryptionReportContext,
): readonly DomainEvent[] {
  if (condition?.encryption === undefined) return [];
  const before = encryptionOf(tables, machineId);
  const { protection } = condition.encryption;
  const [hasDiskKey, backupKeyIds] = [diskKey !== undefined, diskKey?.backupKeyIds ?? []];
  const matters = hasDiskKey || before.hasDiskKey || isEncrypted(protection) || isEncrypted(before.protection);
  const isSame =
    before.protection === protection &&
    before.hasDiskKey === hasDiskKey &&
    before.backupKeyIds.join() === backupKeyIds.join();
  const events: DomainEvent[] = [];
  if (matters && !isSame)
    events.push({ kind: "machineEncryptionChanged", machineId, protection, hasDiskKey, backupKeyIds });
  return diskKey === undefined ? events : [...events, ...eventsOfDiskKey(tables, machineId, diskKey, context)];
}

/** Returns the events for a new unlock secret, a confirmed backup key and an unlock with the backup key. */
function eventsOfDiskKey(
  tables: TableReader,
  machineId: number,
  diskKey: NonNullable<ReportRequest["diskKey"]>,
  { atMs, isTrusted, encryptedSecret }: EncryptionReportContext,
): readonly DomainEvent[] {
  const events: DomainEvent[] = [];
  const { confirmedRecipient, newTokenSha256: tokenSha256, backupKeyUnlockAgeMs } = diskKey;
  if (encryptedSecret !== undefined)
    events.push({ kind: "unlockSecretStored", machineId, tokenSha256, encryptedSecret });
  // A cluster without a backup key adopts this one; see `decideBackupKey`.
  const recipient = tables.get(backupKeyTable, [])?.recipient ?? (isTrusted ? confirmedRecipient : "");
  const isNews = recipient !== "" && recipient !== confirmedRecipientOf(tables);
  if (isNews && recipient === confirmedRecipient) events.push({ kind: "backupKeyConfirmed", recipient });
  if (backupKeyUnlockAgeMs === undefined) return events;
  const note = { machineId, outcome: UnlockOutcome.WITH_BACKUP_KEY, address: "", ageMs: Number(backupKeyUnlockAgeMs) };
  return [...events, ...eventsOfNote(tables, note, atMs)];
}

/** An unlock or a refusal for the timeline. */
export type UnlockNote = Omit<EventOf<"unlockNoted">, "kind">;

/** Records an unlock or a refusal, unless it is already in the timeline. */
export function decideUnlockNote(tables: TableReader, note: UnlockNote, atMs: number): DecideResult {
  if (findAnyMachine(tables, note.machineId) === undefined) return unchanged;
  return ok({ events: eventsOfNote(tables, note, atMs), outcome: {} });
}

function eventsOfNote(tables: TableReader, note: UnlockNote, atMs: number): readonly DomainEvent[] {
  const { notedOutcome, notedAddress, notedAtMs } = encryptionOf(tables, note.machineId);
  const ageMs = Math.min(note.ageMs, atMs);
  const isSameKind = notedOutcome === note.outcome || [notedOutcome, note.outcome].every(isUnlocking);
  const windowMs = isUnlocking(note.outcome) ? sameUnlockMs : sameWarningMs;
  const isRepeated = isSameKind && notedAddress === note.address && Math.abs(atMs - ageMs - notedAtMs) <= windowMs;
  return isRepeated ? [] : [{ ...note, ageMs, kind: "unlockNoted" }];
}

/** Deletes a machine's unlock secret. Errors: `notFound`. */
export function decideRefuseUnlock(tables: TableReader, machineId: number): DecideResult {
  if (findMachine(tables, machineId) === undefined) return refuse("notFound", `There is no machine ${machineId}.`);
  if (encryptionOf(tables, machineId).encryptedSecret.length === 0) return unchanged;
  return decided({ kind: "unlockSecretRevoked", machineId });
}

/** Changes when machines are unlocked without approval. Errors: `invalidArgument`, `precondition`. */
export function decideUnattended(tables: TableReader, { mode, limitMs }: Unattended): DecideResult {
  const isLimited = mode === Mode.UNSPECIFIED;
  if (!isLimited && mode !== Mode.ALWAYS && mode !== Mode.NEVER)
    return invalid("This version of Holdfast does not support that setting");
  if (isLimited && (limitMs < secondMs || limitMs > limitMsMax))
    return invalid("The time for unattended unlocks must be between 1 second and 30 days");
  const wanted = { mode, limitMs: isLimited ? limitMs : 0 };
  const current = readEncryptionSettings(tables);
  if (current.mode === wanted.mode && current.limitMs === wanted.limitMs) return unchanged;
  return decided({ kind: "unattendedUnlockChanged", ...wanted });
}

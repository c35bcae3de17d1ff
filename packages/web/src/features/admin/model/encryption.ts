import { Protection, UnattendedUnlock_Mode, type UnattendedUnlock } from "@holdfast/proto/encryption/v1/encryption";
import type { Machine, Problem } from "@holdfast/proto/machines/v1/machines";
import type { Tone } from "./headline.ts";

const protections: Readonly<Partial<Record<Protection, { readonly tone: Tone; readonly text: string }>>> = {
  [Protection.HOLDFAST]: { tone: "ok", text: "encrypted by Holdfast" },
  [Protection.DM_CRYPT]: { tone: "ok", text: "on dm-crypt" },
  [Protection.NOT_ENCRYPTED]: { tone: "warn", text: "not encrypted" },
};

/** Says whether a machine's data is encrypted. For an offline machine, this is the last state that it reported. */
export function protectionOf({ encryption }: Machine): { readonly tone: Tone; readonly text: string } {
  return protections[encryption?.protection ?? Protection.UNSPECIFIED] ?? { tone: "unknown", text: "unknown" };
}

interface UnlockingCluster {
  readonly machines: readonly Machine[];
  readonly encryption?: { readonly unattended?: UnattendedUnlock | undefined } | undefined;
}

/** Says what would unlock an encrypted machine if it rebooted now. */
export function unlockingText(
  machine: Machine,
  { machines, encryption }: UnlockingCluster,
  isOnline: (machine: Machine) => boolean,
): string {
  if (machine.condition?.encryption?.hasUnlockCommand === true) return "Its unlock command can unlock it.";
  const helpers = machines.filter((other) => other !== machine && other.masterIds.length > 0);
  if (helpers.length === 0 || machine.encryption?.hasUnlockSecret !== true) return "It needs the backup key.";
  if (!helpers.some((other) => isOnline(other))) return "It needs the backup key while no other master is online.";
  return encryption?.unattended?.mode === UnattendedUnlock_Mode.NEVER
    ? "It needs an administrator’s approval."
    : "Another machine can unlock it.";
}

const encryptionKinds = new Set([
  "machine_locked",
  "not_encrypted",
  "swap_not_encrypted",
  "core_dumps_allowed",
  "encryption_failing",
  "unlock_needs_key",
  "unlock_secret_remains",
  "old_backup_key_needed",
  "backup_key_unconfirmed",
]);

/** Whether a problem concerns encryption at rest. */
export function isAboutEncryption({ kind }: Problem): boolean {
  return encryptionKinds.has(kind);
}

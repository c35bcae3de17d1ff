import { listFewWords, spanText } from "@holdfast/base";
import { isEncrypted } from "@holdfast/domain/cluster";
import { Protection, type WaitingMachine } from "@holdfast/proto/encryption/v1/encryption";
import type { Machine } from "@holdfast/proto/machines/v1/machines";
import type { EncryptionView } from "../encryption/describe-encryption.ts";
import type { Finding } from "./finding.ts";
import type { OverviewInput } from "./input.ts";
import { namesOf } from "./machines.ts";
import { isResponding } from "./states.ts";

const helpPage = "administration/encrypt-data-at-rest";
/** A machine is recorded as offline about 10 seconds after it has stopped, and may have missed a change meanwhile. */
const offlineDelayMs = 15_000;

/** Finds the problems with encryption at rest. A cluster that does not use encryption has none. */
export function* checkEncryption(view: OverviewInput): Generator<Finding> {
  const { machines, encryption } = view;
  if (encryption === undefined) return;
  yield* encryption.cluster.waiting.map((waiting) => describeWaiting(waiting, view.nowMs));
  for (const machine of machines) {
    if (encryption.cluster.isInUse) yield* checkProtection(machine);
    if (machine.liveness === "live") yield* checkCondition(machine);
    if (machine.encryption?.hasDiskKey === true) yield* checkUnlocking(machine, machines);
  }
  yield* checkRevokedSecrets(view, encryption);
  if (!encryption.cluster.isInUse) return;
  yield* encryption.separateNodeNames.map(describeSeparateNode);
  yield* checkBackupKey(machines, encryption);
}

function describeSeparateNode(name: string): Finding {
  return {
    kind: "not_encrypted",
    severity: "notice",
    subject: name,
    title: `The data on the node ${name} is not known to be encrypted`,
    cause: "The node was started separately, so the encryption of its machine does not cover its folder.",
    action: "Drain and remove the node, and add its disk to the machine with --more-data.",
    helpPage,
  };
}

function describeWaiting({ name, address, lastHost, waitingMs, offlineMs }: WaitingMachine, nowMs: number): Finding {
  const absence = offlineMs === undefined ? "an unknown time" : spanText(Number(offlineMs));
  return {
    kind: "machine_locked",
    severity: "warning",
    subject: name,
    sinceMs: BigInt(Math.floor(nowMs)) - waitingMs,
    title: `${name} is locked and is waiting for approval`,
    cause: `The request comes from ${address}. The machine last ran at ${lastHost}, and has been offline for ${absence}.`,
    action: "If the machine may have been stolen, refuse the request. If you know where it is, approve it:",
    command: `holdfast admin encryption approve ${name}`,
    helpPage,
  };
}

function* checkProtection({ name, encryption, condition }: Machine): Generator<Finding> {
  const { protection = Protection.UNSPECIFIED, hasDiskKey = false } = encryption ?? {};
  const folders = condition?.encryption?.weakerFolders ?? [];
  // Holdfast cannot detect every kind of encrypted volume, so it trusts an administrator who has set one up.
  if (isEncrypted(protection) || (hasDiskKey && protection === Protection.UNSPECIFIED && folders.length === 0)) return;
  const state = protection === Protection.NOT_ENCRYPTED ? "is not encrypted" : "is not known to be encrypted";
  const common = { kind: "not_encrypted", subject: name, helpPage } as const;
  if (folders.length > 0)
    yield {
      ...common,
      severity: "warning",
      title: `Some of the data on ${name} ${state}`,
      cause: `The encryption of its data folder does not cover ${listFewWords(folders)}.`,
      action: "Move these folders into the encrypted data folder, or onto an encrypted disk.",
    };
  else
    yield {
      ...common,
      // The administrator may have chosen this with --no-encrypt.
      severity: hasDiskKey ? "warning" : "notice",
      title: `The data on ${name} ${state}`,
      cause: "Anyone who steals this machine may be able to read its data, although the cluster uses encryption.",
      action: `Stop Holdfast on ${name}, and run this command there:`,
      command: "holdfast encrypt",
    };
}

function* checkCondition({ name: subject, condition }: Machine): Generator<Finding> {
  const { unencryptedSwap = [], allowsCoreDumps = false, failures = [] } = condition?.encryption ?? {};
  const common = { severity: "warning", subject, helpPage } as const;
  if (unencryptedSwap.length > 0)
    yield {
      ...common,
      kind: "swap_not_encrypted",
      title: `The swap space of ${subject} is not encrypted`,
      cause: `The kernel may write keys and the contents of files to ${listFewWords(unencryptedSwap)}.`,
      action: "Turn swap off, encrypt it with a random key, or use zram instead.",
    };
  if (allowsCoreDumps)
    yield {
      ...common,
      kind: "core_dumps_allowed",
      title: `Core dumps are turned on for Holdfast on ${subject}`,
      cause: "A crash could write keys and the contents of files to a disk that is not encrypted.",
      action: "Add `LimitCORE=0` to the service, or run `ulimit -c 0` before you start Holdfast.",
    };
  if (failures.length > 0)
    yield {
      ...common,
      kind: "encryption_failing",
      title: `Encryption on ${subject} needs attention`,
      cause: failures.join(" "),
      action: "Fix the cause, and restart Holdfast on that machine.",
    };
}

function* checkUnlocking(machine: Machine, machines: readonly Machine[]): Generator<Finding> {
  const { name: subject, encryption, condition } = machine;
  const hasHelper = machines.some((other) => other !== machine && other.masterIds.length > 0);
  if (condition?.encryption?.hasUnlockCommand === true || (hasHelper && encryption?.hasUnlockSecret === true)) return;
  yield {
    kind: "unlock_needs_key",
    severity: "notice",
    subject,
    title: `No other machine can unlock ${subject}`,
    cause: `${hasHelper ? "The masters do not have its unlock secret" : "No other machine has a master"}, so it stays locked after a reboot.`,
    action: `${hasHelper ? "If the machine was stolen, remove it from the cluster. Otherwise, after" : "After"} a reboot, run this command on ${subject}, and enter the backup key:`,
    command: "holdfast unlock",
    helpPage,
  };
}

/** Names the masters that missed the deletion of an unlock secret, and therefore still have it. */
function* checkRevokedSecrets({ machines, status }: OverviewInput, { revoked }: EncryptionView): Generator<Finding> {
  for (const { name, atMs, index } of revoked) {
    const hasMissed = ({ masterIds, deadSinceMs }: Machine): boolean =>
      status.masters.some(
        (master) =>
          masterIds.includes(master.masterId) &&
          (isResponding(master)
            ? (master.lagEntries ?? 0n) > 0n && master.appliedIndex < index
            : deadSinceMs !== 0n && deadSinceMs <= atMs + offlineDelayMs),
      );
    const holders = machines.filter((machine) => machine.name !== name && hasMissed(machine));
    if (holders.length === 0) continue;
    yield {
      kind: "unlock_secret_remains",
      severity: "warning",
      subject: name,
      title: `The unlock secret of ${name} is still stored on ${namesOf(holders)}`,
      cause: "A master that was offline when the secret was deleted keeps it until it has caught up with the leader.",
      action: `Bring ${namesOf(holders)} back online. Until then, do not approve a request from ${name}.`,
      helpPage,
    };
  }
}

function* checkBackupKey(machines: readonly Machine[], { isBackupKeyConfirmed }: EncryptionView): Generator<Finding> {
  const outdated = machines.filter(({ encryption }) => encryption?.needsOldBackupKey);
  if (outdated.length > 0)
    yield {
      kind: "old_backup_key_needed",
      severity: "warning",
      title: `The current backup key does not unlock ${namesOf(outdated)} yet`,
      cause: "A machine begins to accept a new backup key when it next reports to the leader.",
      action: "Keep the old backup key until this warning has disappeared.",
      helpPage,
    };
  if (!isBackupKeyConfirmed)
    yield {
      kind: "backup_key_unconfirmed",
      severity: "warning",
      title: "Confirm that you have the current backup key",
      cause: "Until you do, the encrypted machines also accept the previous key, so that you cannot be locked out.",
      action: "Save the key outside the cluster. Then run this command on an encrypted machine, and enter the key:",
      command: "holdfast unlock --check",
      helpPage,
    };
}

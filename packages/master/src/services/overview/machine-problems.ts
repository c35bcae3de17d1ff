import { counted, dayMs, describeOpenKeyFiles, formatBytes, listFewWords, spanText } from "@holdfast/base";
import type { Machine, MachineCondition } from "@holdfast/proto/machines/v1/machines";
import { Intent, Liveness, type Master, type Node } from "@holdfast/proto/model/v1/model";
import { clockWarning } from "../../clocks/plan.ts";
import { checkOutgoing, checkReachable } from "./connection-problems.ts";
import { incidentShownMs, recoveryHelpPage, type Finding } from "./finding.ts";
import type { OverviewInput } from "./input.ts";
import { hasDiskFailed, isOffline, isResponding } from "./states.ts";

/** A disk counts as nearly full if more than this fraction of it is used. */
const diskShareMax = 0.85;
const certificateWarningMs = 14 * dayMs;
const archiveLagWarningMs = 60_000;
/**
 * A master counts as behind if it lags by more than this many log entries. The margin is large because the other
 * masters' reports are up to a second old, so a busy leader always appears to be somewhat ahead of them.
 */
const behindEntriesMax = 10_000n;
const nodesHelpPage = "administration/manage-nodes-and-disks";
const backupHelpPage = "administration/back-up-and-restore";
const masterDamageHelpPage = "reference/recovery#damage-in-a-masters-folder";

/** Finds the problems of each machine and of the masters, nodes and disks on it. */
export function* checkMachines(view: OverviewInput): Generator<Finding> {
  const nodesById = new Map(view.status.nodes.map((node) => [node.nodeId, node]));
  for (const machine of view.machines) {
    const nodes = machine.nodeIds.flatMap((nodeId) => nodesById.get(nodeId) ?? []);
    yield* nodes.filter(({ intent }) => intent === Intent.FAILED).map(describeFailedNode);
    if (isOffline(machine)) {
      yield describeOfflineMachine(machine, nodes);
      continue;
    }
    const masters = view.status.masters.filter(({ masterId }) => machine.masterIds.includes(masterId));
    for (const master of masters) yield* checkMaster(master, machine, view);
    for (const master of masters) yield* checkMasterMetadata(master, machine, view);
    for (const master of masters) yield* checkReachable("master", master, machine.name);
    for (const node of nodes) if (node.intent !== Intent.FAILED) yield* checkReachable("node", node, machine.name);
    yield* checkOutgoing(machine, view.reachability);
    for (const node of nodes) yield* checkNode(node, machine);
    for (const node of nodes) yield* checkReplicaFiles(node, view);
    for (const node of nodes) yield* checkRecordedSha256(node, view);
    yield* checkClock([...masters, ...nodes], machine);
    yield* checkSupervisorReport(machine, view);
  }
}

/** Returns whether a master lags too far behind the leader to take over from it. `index` is the leader's log index. */
export function isBehind(
  { standing, appliedIndex }: Pick<Master, "standing" | "appliedIndex">,
  index: bigint,
): boolean {
  return standing !== "member" || index - appliedIndex > behindEntriesMax;
}

function describeOfflineMachine(machine: Machine, nodes: readonly Node[]): Finding {
  const { name, host, masterIds, hasGateway, deadSinceMs } = machine;
  const isInMaintenance = nodes.length > 0 && nodes.every(({ intent }) => intent === Intent.MAINTENANCE);
  return {
    kind: "machine_away",
    severity: isInMaintenance && masterIds.length === 0 && !hasGateway ? "notice" : "warning",
    subject: name,
    sinceMs: deadSinceMs,
    title: `${name} is offline${isInMaintenance ? " for maintenance" : ""}`,
    cause: `The machine at ${host} has stopped reporting.`,
    action: "Restart it. If the machine is gone permanently, remove it and add a new one.",
    helpPage: "administration/replace-a-failed-machine",
  };
}

/** This is only a notice, because an administrator has marked the node and needs no alert about that. */
function describeFailedNode({ name }: Node): Finding {
  return {
    kind: "node_failed",
    severity: "notice",
    subject: name,
    title: `${name} is marked as failed`,
    cause: "The replicas on this node are treated as lost, and it receives no new ones.",
    action: "Replace or remove the node if it is broken. If it works, return it to service.",
    helpPage: nodesHelpPage,
  };
}

function* checkMaster(master: Master, machine: Machine, { status }: OverviewInput): Generator<Finding> {
  const { name, address } = master;
  const common = { severity: "warning", subject: name, helpPage: recoveryHelpPage } as const;
  if (!isResponding(master))
    yield {
      ...common,
      kind: "master_away",
      title: `${name} is offline`,
      cause: `The leader can't reach this master at ${address}.`,
      action: `If it is still offline after a minute, check the firewall on ${machine.name} and read \`run/${name}.log\` in its data folder.`,
    };
  else if (isBehind(master, status.index))
    yield {
      ...common,
      kind: "master_behind",
      title: `${name} is catching up`,
      cause: "This master is still copying metadata from the leader.",
      action: `If this persists, check the disk and the network connection of ${machine.name}.`,
    };
}

function* checkMasterMetadata(master: Master, machine: Machine, { nowMs }: OverviewInput): Generator<Finding> {
  const { name, repairedAtMs, repairedDamage, isStateDisputed } = master;
  if (isStateDisputed)
    yield {
      kind: "tables_differ",
      severity: "critical",
      subject: name,
      title: `The metadata on ${name} differs from another master's`,
      cause: "No majority of masters agrees on which metadata is correct, so users may see wrong data.",
      action: "Start all masters so that they can reach a majority. If the problem persists, recover the cluster.",
      helpPage: masterDamageHelpPage,
    };
  const ageMs = nowMs - Number(repairedAtMs);
  if (repairedAtMs > 0n && ageMs < incidentShownMs)
    yield {
      kind: "master_repaired",
      severity: "notice",
      subject: name,
      title: `${name} found damage and rebuilt itself ${spanText(Math.max(0, ageMs))} ago`,
      cause: `Details: ${repairedDamage}.`,
      action: `Unless ${machine.name} lost power at that time, check its disk and memory for faults.`,
      helpPage: masterDamageHelpPage,
    };
}

function* checkNode(node: Node, machine: Machine): Generator<Finding> {
  const { name, liveness, intent, disks, deadSinceMs, drillIds } = node;
  if (intent !== Intent.ACTIVE || node.unreachableReason !== "") return;
  if (liveness === Liveness.DEAD) {
    yield {
      kind: "node_away",
      severity: "notice",
      subject: name,
      sinceMs: deadSinceMs,
      title: `${name} is offline`,
      cause: `The replicas on this node are unavailable, although its machine, ${machine.name}, is online.`,
      action:
        drillIds.length > 0
          ? "A failure drill is running on this node and will end automatically."
          : "Check that the node's disk is mounted, and restart the node. If the node is running, check that no firewall blocks its connections to the masters. If the node has lost its data, replace it.",
      helpPage: nodesHelpPage,
    };
    return;
  }
  // If the supervisor reports a nearly full disk, that problem already covers the disks of the machine's nodes.
  const isCovered = isNearlyFull(machine.condition?.diskUsedBytes ?? 0n, machine.condition?.diskFreeBytes ?? 0n);
  for (const { path, state, capacityBytes, sizeBytes, freeBytes } of isCovered ? [] : disks)
    if (!hasDiskFailed(state))
      yield* checkDiskSpace(`${name}:${path}`, (sizeBytes || capacityBytes) - freeBytes, freeBytes);
}

/** Finds the problems that put a node's replicas in doubt. They also matter during maintenance or a drain. */
function* checkReplicaFiles(node: Node, { nowMs }: OverviewInput): Generator<Finding> {
  const { name, isSilent, intent, disks, diskState, scrub } = node;
  if (isSilent || intent === Intent.FAILED) return;
  // A drain cannot move the replicas of a missing disk.
  if (intent === Intent.DRAINED && !disks.some(({ isAbsent }) => isAbsent)) return;
  for (const { path, state, usedBytes, isAbsent, isCheckOverdue, lostFileCount, lostFileAtMs } of disks) {
    const common = { severity: "warning", subject: `${name}:${path}`, helpPage: nodesHelpPage } as const;
    const evacuation =
      usedBytes > 0n && !hasDiskFailed(diskState)
        ? ` It still has to copy ${formatBytes(Number(usedBytes))} to its other disks, which need enough free space.`
        : "";
    if (isAbsent) yield { ...common, ...describeAbsentDisk(name, path, disks) };
    else if (hasDiskFailed(state))
      yield {
        ...common,
        kind: "disk_failed",
        title: `A disk on ${name} has failed`,
        cause: `The node can't write to ${path}.${evacuation}`,
        action:
          "Check that the disk is connected, mounted and writable, and that it does not hang. Then restart the node. If the disk is broken, replace it.",
      };
    else if (isCheckOverdue)
      yield {
        ...common,
        kind: "disk_unchecked",
        title: `The state of a disk on ${name} is unknown`,
        cause: `The node has not been able to check the files in ${path} for several minutes.`,
        action: "Check whether the disk or network share still responds, and read the node's log.",
      };
    if (lostFileCount > 0n && nowMs - Number(lostFileAtMs) < incidentShownMs)
      yield {
        ...common,
        kind: "replicas_lost",
        severity: "notice",
        title: `${name} lost ${counted(Number(lostFileCount), "replica")}`,
        cause: `Files in ${path} disappeared or became unreadable. Holdfast replaces them from the other nodes if it can.`,
        action: "Check the disk, and make sure that no other program deletes files there.",
      };
  }
  if (scrub?.isOverdue === true)
    yield {
      kind: "scrub_overdue",
      severity: "warning",
      subject: name,
      title: `The scrub on ${name} is overdue`,
      cause: "Some replicas have not been read for two scrub periods, so it is unknown whether they are intact.",
      action:
        'Select "Scrub now" under Admin > Storage > Health. If it makes no progress, the node is overloaded or its disk is failing.',
      helpPage: nodesHelpPage,
    };
}

/** The confirmation is not offered as the problem's command, because it is wrong while the disk may still return. */
function describeAbsentDisk(name: string, path: string, disks: Node["disks"]): Omit<Finding, "severity"> {
  const isOtherDiskThere = disks.some((disk) => disk.path === path && !disk.isAbsent);
  return {
    kind: "disk_absent",
    title: `A disk on ${name} is missing`,
    cause: isOtherDiskThere
      ? `The node has stored replicas in ${path}, but another of its disks is mounted there now. They are unavailable until their own disk returns.`
      : `The node has stored replicas in ${path}, but can't find them there now. They are unavailable until the disk returns, and nothing is written to that folder.`,
    action: `Check that the disk is connected and mounted, and restart Holdfast on that machine if this warning remains. If the disk is broken, see "Replace a disk" in the help.`,
  };
}

function* checkRecordedSha256({ name, wrongSha256 }: Node, { nowMs }: OverviewInput): Generator<Finding> {
  if (wrongSha256 === undefined) return;
  const ageMs = nowMs - Number(wrongSha256.foundAtMs);
  if (ageMs >= incidentShownMs) return;
  yield {
    kind: "checksum_wrong",
    severity: ageMs < dayMs ? "warning" : "notice",
    subject: name,
    title: `${name} copied data that does not match its checksum`,
    cause: `All available replicas of chunk ${wrongSha256.chunkId} were identical, so the data was kept. Faulty memory may have damaged the data or its checksum during the upload.`,
    action: "Test the memory of the machines that run a gateway, and look for damaged files.",
    helpPage: "reference/recovery#data-that-does-not-match-its-checksum",
  };
}

function isNearlyFull(usedBytes: bigint, freeBytes: bigint): boolean {
  return Number(usedBytes) > diskShareMax * Number(usedBytes + freeBytes);
}

function* checkDiskSpace(subject: string, usedBytes: bigint, freeBytes: bigint): Generator<Finding> {
  if (!isNearlyFull(usedBytes, freeBytes)) return;
  yield {
    kind: "disk_filling",
    severity: "warning",
    subject,
    title: `The disk of ${subject} is ${(100n * usedBytes) / (usedBytes + freeBytes)} % full`,
    cause: `It has ${formatBytes(Number(freeBytes))} of free space left. A full disk can't store new replicas.`,
    action: "Free up space on the disk, or add a machine.",
    helpPage: nodesHelpPage,
  };
}

function* checkClock(processes: readonly (Master | Node)[], { name }: Machine): Generator<Finding> {
  const warning = processes
    .map(({ clockAheadMs }) => clockWarning(Number(clockAheadMs)))
    .find((text) => text !== undefined);
  if (warning === undefined) return;
  yield {
    kind: "clock_off",
    severity: "warning",
    subject: name,
    title: `${name}: ${warning}`,
    cause: "Certificates and one-time codes can be rejected when a clock is wrong.",
    action: `To turn on time synchronisation, run this command on ${name}:`,
    command: "timedatectl set-ntp true",
  };
}

function* checkSupervisorReport(
  machine: Machine,
  { nowMs, backupKeyDownloadedAtMs }: OverviewInput,
): Generator<Finding> {
  const { name: subject, liveness, condition, isSupervisorSilent } = machine;
  if (isSupervisorSilent)
    yield {
      kind: "supervisor_silent",
      severity: "notice",
      subject,
      title: `The status report from ${subject} is overdue`,
      cause: "The machine is online, but the details about its disk, backups and gateway may be out of date.",
      action: `If this persists, check whether ${subject} is overloaded, or restart Holdfast on it.`,
      helpPage: "administration/monitor-the-cluster",
    };
  if (liveness !== "live" || condition === undefined) return;
  yield* checkDiskSpace(subject, condition.diskUsedBytes, condition.diskFreeBytes);
  for (const { name, reason } of condition.failing)
    yield {
      kind: "process_failing",
      severity: "warning",
      subject: `${subject}:${name}`,
      title: `${name} on ${subject} keeps failing`,
      cause: reason,
      action: `To find the cause, read \`run/${name}.log\` in the machine's data folder.`,
      helpPage: recoveryHelpPage,
    };
  if (condition.openKeyFiles.length > 0)
    yield { kind: "keys_readable", severity: "warning", subject, ...describeOpenKeyFiles(condition.openKeyFiles) };
  yield* checkCertificate(subject, condition, nowMs);
  yield* checkBackupAge(subject, condition, nowMs);
  yield* checkArchive(subject, condition);
  yield* checkBackupKey(subject, condition, backupKeyDownloadedAtMs !== undefined);
}

function* checkCertificate(subject: string, condition: MachineCondition, nowMs: number): Generator<Finding> {
  const leftMs = Number(condition.certificateEndsAtMs) - nowMs;
  if (condition.certificateEndsAtMs === 0n || leftMs >= certificateWarningMs) return;
  yield {
    kind: "certificate_ending",
    severity: leftMs > 0 ? "warning" : "critical",
    subject,
    title: `The certificate of ${subject} ${leftMs > 0 ? `expires in ${spanText(leftMs)}` : "has expired"}`,
    cause: "Browsers refuse to open the web app once its certificate has expired.",
    action:
      "Replace the certificate files. If the certificate should renew automatically, look for errors in `run/gateway-1.log` in the machine's data folder.",
    helpPage: "administration/set-up-https",
  };
}

function* checkBackupAge(subject: string, condition: MachineCondition, nowMs: number): Generator<Finding> {
  const { backupAtMs, backupIntervalMs, backupFailure, damagedBackups } = condition;
  if (damagedBackups.length > 0)
    yield {
      kind: "backup_damaged",
      severity: "notice",
      subject,
      title: `${subject} has ${counted(damagedBackups.length, "damaged backup")}`,
      cause: `The checksum does not match in ${listFewWords(damagedBackups)}.`,
      action: "Check the machine's disk for errors, and delete the damaged backups.",
      helpPage: backupHelpPage,
    };
  const ageMs = backupAtMs === 0n ? undefined : nowMs - Number(backupAtMs);
  const isOverdue = ageMs !== undefined && backupIntervalMs > 0n && ageMs > 2 * Number(backupIntervalMs);
  if (!isOverdue && backupFailure === "") return;
  yield {
    kind: "backup_old",
    severity: "warning",
    subject,
    title: ageMs === undefined ? `${subject} has no backup` : `The last backup on ${subject} is ${spanText(ageMs)} old`,
    cause: backupFailure || "The machine was offline when a backup was due.",
    action: "Holdfast retries every minute. Check that the machine's `backups` folder has enough free space.",
    helpPage: backupHelpPage,
  };
}

function* checkArchive(subject: string, { archiveLagMs = 0n, archiveFailure }: MachineCondition): Generator<Finding> {
  if (archiveLagMs < archiveLagWarningMs) return;
  yield {
    kind: "archive_behind",
    severity: "warning",
    subject,
    title: `The log archive on ${subject} is ${spanText(Number(archiveLagMs))} behind`,
    cause: `If all masters were lost now, this machine could not restore the latest changes. ${archiveFailure}`.trim(),
    action: "Holdfast keeps trying. Check that the machine's disk works and has enough free space.",
    helpPage: backupHelpPage,
  };
}

function* checkBackupKey(
  subject: string,
  { isBackupKeyDamaged, backupKeyFile }: MachineCondition,
  isDownloaded: boolean,
): Generator<Finding> {
  if (isBackupKeyDamaged)
    yield {
      kind: "backup_key_damaged",
      severity: "warning",
      subject,
      title: "The backup key is damaged",
      cause: `${backupKeyFile} on ${subject} can't decrypt any backup.`,
      action:
        "Delete the file. If you have no intact copy of the key, start that machine once with `--new-backup-key`.",
      helpPage: backupHelpPage,
    };
  else if (backupKeyFile !== "" && isDownloaded)
    yield {
      kind: "backup_key",
      severity: "notice",
      subject,
      title: `Delete the backup key from ${subject}`,
      cause:
        "The key has been downloaded. While it is also on this machine, anyone who steals the disk can read your backups.",
      action: `Check that the key is in your password manager, then delete ${backupKeyFile}.`,
      helpPage: backupHelpPage,
    };
  else if (backupKeyFile !== "")
    yield {
      kind: "backup_key",
      severity: "notice",
      subject,
      title: "Save your backup key",
      cause: "You need this key to restore a backup, and it would be lost together with the machines that store it.",
      action: `Copy ${backupKeyFile} into your password manager, then delete the file. You can download the key under Admin > Backup.`,
      helpPage: backupHelpPage,
    };
}

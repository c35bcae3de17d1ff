import { create } from "@bufbuild/protobuf";
import {
  dayMs,
  describeOneDisk,
  describeOpenKeyFiles,
  describeSuspension,
  formatBytes,
  listFewWords,
  listWords,
  spanText,
} from "@holdfast/base";
import { ProblemSchema, type Machine, type MachineCondition, type Problem } from "@holdfast/proto/machines/v1/machines";
import { Intent, Liveness, type Master, type Node } from "@holdfast/proto/model/v1/model";
import { clockWarning } from "../../clocks/plan.ts";
import { describeRollback, isCertain } from "../../domain/cluster/setup/rollback.ts";
import type { Suspension } from "../../domain/kernel/suspension.ts";
import { diskOfMasters } from "../cluster-warnings.ts";
import type { OverviewInput } from "./machines.ts";

const severities = ["critical", "warning", "notice"] as const;
/** How long a past incident, such as a repair or a rollback, stays in the list. */
const incidentShownMs = 7 * dayMs;
const diskShareMax = 0.85;
const certificateWarningMs = 14 * dayMs;
/** What other masters say of themselves is up to a second old, so a busy leader is always somewhat ahead. */
const behindEntriesMax = 10_000n;

type Found = Generator<
  Pick<Problem, "kind" | "title" | "cause" | "action"> & {
    readonly severity: (typeof severities)[number];
    /** A problem of the whole cluster has no subject. */
    readonly subject?: string;
    readonly sinceMs?: bigint;
  }
>;

/** Everything that needs an administrator, the most urgent first. docs/administration/monitor-the-cluster.md lists the kinds. */
export function findProblems(view: OverviewInput, suspension?: Suspension): Problem[] {
  const found = [
    ...ofPendingReports(view),
    ...ofReplicas(view),
    ...ofRollback(view),
    ...ofOneDisk(view),
    ...ofBackups(view),
  ];
  const nodesById = new Map(view.status.nodes.map((node) => [node.nodeId, node]));
  for (const machine of view.machines) {
    const { name, liveness, condition } = machine;
    const nodes = machine.nodeIds.flatMap((nodeId) => nodesById.get(nodeId) ?? []);
    if (liveness === "away") found.push(...ofDeadMachine(machine, nodes));
    else
      found.push(
        ...ofMasters(view, machine),
        ...ofTables(view, machine),
        ...ofNodes(nodes, machine),
        ...ofClock(view, machine, nodes),
      );
    if (liveness === "live" && condition !== undefined) found.push(...ofCondition(view, name, condition));
  }
  // Dead nodes and machines rank between critical problems and warnings, so that they precede their consequences.
  const rankOf = ({ kind, severity }: (typeof found)[number]): number =>
    kind === "node_away" || (kind === "machine_away" && severity === "warning") ? 0.5 : severities.indexOf(severity);
  return [...found, ...ofSuspension(view, suspension), ...ofDifferences(view)]
    .sort((left, right) => rankOf(left) - rankOf(right))
    .map((problem) => create(ProblemSchema, problem));
}

/**
 * Warns that the list may be incomplete after an election. Machines without a supervisor, whose id is 0, never report.
 */
function* ofPendingReports({ machines, status }: OverviewInput): Found {
  const pendingMachines = machines.filter(({ machineId, liveness }) => machineId !== 0 && liveness === "unknown");
  const pendingNodes = status.nodes.filter(
    ({ liveness, intent }) => liveness === Liveness.UNSPECIFIED && intent === Intent.ACTIVE,
  );
  const pending = [...pendingMachines, ...pendingNodes];
  if (pending.length === 0) return;
  yield {
    kind: "reports_pending",
    severity: "notice",

    title: `The new leader has no report of ${listFewWords(pending.map(({ name }) => name))} yet`,
    cause: "Problems such as a dead node, a full disk or a failed backup may be missing from this list.",
    action: "Wait a few seconds.",
  };
}

function* ofDeadMachine({ name, host, masterIds, hasGateway, deadSinceMs }: Machine, nodes: readonly Node[]): Found {
  const isInMaintenance = nodes.length > 0 && nodes.every(({ intent }) => intent === Intent.MAINTENANCE);
  yield {
    kind: "machine_away",
    severity: isInMaintenance && masterIds.length === 0 && !hasGateway ? "notice" : "warning",
    subject: name,
    sinceMs: deadSinceMs,
    title: `${name} is ${isInMaintenance ? "away for maintenance" : "dead"}`,
    cause: `No report comes from ${host}.`,
    action: "Start it again. If it is lost permanently, remove it.",
  };
}

function* ofReplicas({ status: { chunks, repair, nodes, replication, stagedFileCount } }: OverviewInput): Found {
  const chunksHave = (count: bigint): string => (count === 1n ? "1 chunk has" : `${count} chunks have`);
  if (chunks === undefined) return;
  const awayNames = nodes
    .filter(
      ({ liveness, intent }) => intent !== Intent.REMOVED && (liveness === Liveness.DEAD || intent === Intent.FAILED),
    )
    .map(({ name }) => name);
  if (chunks.missing > 0n)
    yield {
      kind: "chunks_missing",
      severity: "critical",

      title: "Some files can't be read",
      cause: `${chunksHave(chunks.missing)} no replica on a running node.`,
      action:
        awayNames.length === 0
          ? "No node is away. `holdfast admin fsck` lists the files with their owners, and can give them up."
          : `Bring back ${listFewWords(awayNames)}. If that is impossible, \`holdfast admin fsck\` lists the files with their owners, and can give them up.`,
    };
  const usable = nodes.filter(({ liveness, intent }) => liveness !== Liveness.DEAD && intent === Intent.ACTIVE);
  const moreNodes =
    awayNames.length > 0 ? "Bring a node back, or add a machine." : "Add a machine, or keep fewer replicas.";
  if (chunks.under > 0n)
    yield {
      kind: "copies_short",
      severity: "warning",

      title: "Some files lack a replica",
      cause: `${chunksHave(chunks.under)} fewer than ${replication}.`,
      action: usable.length < replication ? moreNodes : repair?.stoppedReason || "Wait for the repair.",
    };
  if (stagedFileCount > 0)
    yield {
      kind: "files_staged",
      severity: "warning",

      title: "Some new files wait for the nodes",
      cause: `${stagedFileCount === 1 ? "1 small file is" : `${stagedFileCount} small files are`} only on the masters.`,
      action: "If this lasts, check that the nodes run, have room, and can be reached from the leader.",
    };
}

/** Whether a master that answers could not take over yet. */
export function isBehind(
  { standing, appliedIndex }: Pick<Master, "standing" | "appliedIndex">,
  index: bigint,
): boolean {
  return standing !== "member" || index - appliedIndex > behindEntriesMax;
}

function* ofMasters({ status }: OverviewInput, machine: Machine): Found {
  for (const { masterId, name, role, address, appliedIndex, standing } of status.masters) {
    if (!machine.masterIds.includes(masterId)) continue;
    if (role === "unreachable")
      yield {
        kind: "master_away",
        severity: "warning",
        subject: name,
        title: `${name} is away`,
        cause: `The leader gets no answer from ${address}.`,
        action: `If it is not back in a minute, read run/${name}.log on ${machine.name}, and check its firewall.`,
      };
    else if (isBehind({ standing, appliedIndex }, status.index))
      yield {
        kind: "master_behind",
        severity: "warning",
        subject: name,
        title: `${name} is behind`,
        cause: "It is still fetching what the other masters know.",
        action: `If this lasts, check the disk and the network of ${machine.name}.`,
      };
  }
}

function* ofTables({ status, nowMs }: OverviewInput, machine: Machine): Found {
  for (const { masterId, name, repairedAtMs, repairedDamage, isStateDisputed } of status.masters) {
    if (!machine.masterIds.includes(masterId)) continue;
    if (isStateDisputed)
      yield {
        kind: "tables_differ",
        severity: "critical",
        subject: name,
        title: `The tables of ${name} differ from another master's`,
        cause: "No majority shows which are right, so some answers may be wrong.",
        action: "Start all masters. If this stays, see docs/administration/recover-from-a-failure.md.",
      };
    const ageMs = nowMs - Number(repairedAtMs);
    if (repairedAtMs > 0n && ageMs < incidentShownMs)
      yield {
        kind: "master_repaired",
        severity: "notice",
        subject: name,
        title: `${name} found damage and rebuilt itself ${spanText(Math.max(0, ageMs))} ago`,
        cause: `What it found: ${repairedDamage}.`,
        action: `Check the disk and the memory of ${machine.name}, unless its power was cut then.`,
      };
  }
}

function* ofNodes(nodes: readonly Node[], machine: Machine): Found {
  for (const { name, liveness, intent, disks, deadSinceMs, drillIds } of nodes) {
    if (intent !== Intent.ACTIVE) continue;
    if (liveness === Liveness.DEAD)
      yield {
        kind: "node_away",
        severity: "notice",
        subject: name,
        sinceMs: deadSinceMs,
        title: `${name} is dead`,
        cause: `Its replicas don't count. Its machine ${machine.name} answers.`,
        action: drillIds.length > 0 ? "A drill runs on it, and ends by itself." : "Start it again, or replace it.",
      };
    for (const { path, state, capacityBytes, sizeBytes, freeBytes } of liveness === Liveness.DEAD ? [] : disks) {
      const subject = `${name}:${path}`;
      if (state === "failed")
        yield {
          kind: "disk_failed",
          severity: "warning",
          subject,
          title: `A disk of ${name} has failed`,
          cause: `${path} takes no writes.`,
          action: "Replace it (docs/administration/manage-nodes-and-disks.md).",
        };
      // If the supervisor reports a full disk, that problem already covers this one.
      else if (!isFilled(machine.condition?.diskUsedBytes ?? 0n, machine.condition?.diskFreeBytes ?? 0n))
        yield* ofDisk(subject, (sizeBytes || capacityBytes) - freeBytes, freeBytes);
    }
  }
}

function isFilled(usedBytes: bigint, freeBytes: bigint): boolean {
  return Number(usedBytes) > diskShareMax * Number(usedBytes + freeBytes);
}

function* ofDisk(subject: string, usedBytes: bigint, freeBytes: bigint): Found {
  if (!isFilled(usedBytes, freeBytes)) return;
  yield {
    kind: "disk_filling",
    severity: "warning",
    subject,
    title: `The disk of ${subject} is ${(100n * usedBytes) / (usedBytes + freeBytes)} % full`,
    cause: `${formatBytes(Number(freeBytes))} are free. A full disk takes no new replicas.`,
    action: "Make room on it, or add a machine.",
  };
}

function* ofClock({ status }: OverviewInput, { name, masterIds }: Machine, nodes: readonly Node[]): Found {
  const warning = [...status.masters.filter(({ masterId }) => masterIds.includes(masterId)), ...nodes]
    .map(({ clockAheadMs }) => clockWarning(Number(clockAheadMs)))
    .find((text) => text !== undefined);
  if (warning === undefined) return;
  yield {
    kind: "clock_off",
    severity: "warning",
    subject: name,
    title: `${name}: ${warning}`,
    cause: "Certificates and one-time codes depend on the time.",
    action: "Run there: timedatectl set-ntp true",
  };
}

function* ofCondition({ nowMs }: OverviewInput, subject: string, condition: MachineCondition): Found {
  yield* ofDisk(subject, condition.diskUsedBytes, condition.diskFreeBytes);
  for (const { name, reason } of condition.failing)
    yield {
      kind: "process_failing",
      severity: "warning",
      subject: `${subject}:${name}`,
      title: `${name} on ${subject} keeps failing`,
      cause: reason,
      action: `Read run/${name}.log in its data folder.`,
    };
  if (condition.openKeyFiles.length > 0)
    yield { kind: "keys_readable", severity: "warning", subject, ...describeOpenKeyFiles(condition.openKeyFiles) };
  const leftMs = Number(condition.certificateEndsAtMs) - nowMs;
  if (condition.certificateEndsAtMs > 0n && leftMs < certificateWarningMs)
    yield {
      kind: "certificate_ending",
      severity: leftMs > 0 ? "warning" : "critical",
      subject,
      title: `The certificate of ${subject} ${leftMs > 0 ? `ends in ${spanText(leftMs)}` : "has ended"}`,
      cause: "Browsers refuse a page whose certificate has ended.",
      action: "Replace its files; if it should renew itself, read run/gateway-1.log there.",
    };
  const ageMs = condition.backupAtMs === 0n ? 0 : nowMs - Number(condition.backupAtMs);
  const isOld = condition.backupIntervalMs > 0n && ageMs > 2 * Number(condition.backupIntervalMs);
  if (isOld || condition.backupFailure !== "")
    yield {
      kind: "backup_old",
      severity: "warning",
      subject,
      title: ageMs === 0 ? `${subject} has no backup` : `The last backup on ${subject} is ${spanText(ageMs)} old`,
      cause: condition.backupFailure || "The machine was off when one was due.",
      action: "It tries again every minute. Check the room in its folder backups.",
    };
  if (condition.isBackupKeyDamaged)
    yield {
      kind: "backup_key_damaged",
      severity: "warning",
      subject,
      title: "The key of the backups is damaged",
      cause: `${condition.backupKeyFile} on ${subject} opens no backup.`,
      action: "Delete the file. Unless you have a copy from before, start that machine once with --new-backup-key.",
    };
  else if (condition.backupKeyFile !== "")
    yield {
      kind: "backup_key",
      severity: "notice",
      subject,
      title: "Keep the key of the backups",
      cause: `It would be lost with ${subject}, and no backup opens without it.`,
      action: `Copy ${condition.backupKeyFile} into your password manager, then delete the file.`,
    };
}

/**
 * Reports a cluster that is entirely on one disk, including its backups. A node that has not reported may be elsewhere.
 */
function* ofOneDisk({ status: { masters, nodes, replication }, machines }: OverviewInput): Found {
  const disk = diskOfMasters(masters);
  const isOnIt = nodes.every(
    ({ disks }) => disks.length > 0 && disks.every(({ fileSystemId }) => fileSystemId === disk),
  );
  if (disk === undefined || machines.length > 1 || nodes.length === 0 || !isOnIt) return;
  yield { kind: "one_disk", severity: "notice", ...describeOneDisk(Math.min(replication, nodes.length)) };
}

function* ofSuspension({ nowMs }: OverviewInput, { reason, sinceMs = 0 }: Partial<Suspension> = {}): Found {
  if (reason === undefined || nowMs - sinceMs >= incidentShownMs) return;
  yield { kind: "access_suspended", severity: "notice", sinceMs: BigInt(sinceMs), ...describeSuspension(reason) };
}

function* ofRollback({ rollback, nowMs }: OverviewInput): Found {
  if (rollback === undefined || nowMs - rollback.atMs >= incidentShownMs) return;
  const { title, cause } = describeRollback(rollback.evidence);
  const isProven = isCertain(rollback.evidence);
  yield {
    kind: "rolled_back",
    severity: isProven && nowMs - rollback.atMs < dayMs ? "warning" : "notice",

    sinceMs: BigInt(rollback.atMs),
    title,
    cause: `${cause}. Sync clients keep their newer files and upload them again.`,
    action: isProven
      ? "Confirm the suspended accounts on your Security page, so that people can sign in again. Then run `holdfast admin fsck`, and see docs/administration/recover-from-a-failure.md for what to tell your users."
      : "If you only moved the data, do nothing. If you restored a snapshot, start once with --rolled-back.",
  };
}

function* ofBackups({ machines }: OverviewInput): Found {
  if (!machines.every(({ condition }) => condition?.backupIntervalMs === 0n)) return;
  yield {
    kind: "backup_off",
    severity: "notice",

    title: "No machine makes backups",
    cause: "Files are of no use without what the masters know.",
    action: "Start one without --backup-interval-seconds 0.",
  };
}

function* ofDifferences({ machines }: OverviewInput): Found {
  const live = machines.flatMap(({ name, liveness, condition }) =>
    liveness === "live" && condition !== undefined ? [{ name, condition }] : [],
  );
  const versions = Map.groupBy(live, ({ condition }) => condition.version);
  if (versions.size > 1)
    yield {
      kind: "versions_mixed",
      severity: "warning",

      title: "The machines run different versions",
      cause: [...versions]
        .map(([version, list]) => `${listFewWords(list.map(({ name }) => name))}: ${version}.`)
        .join(" "),
      action: "Upgrade the rest, one at a time (docs/administration/upgrade.md).",
    };
  const features = [...new Set(live.flatMap(({ condition }) => condition.gatewayFeatures))];
  for (const { name, condition } of live) {
    const lacking = features.filter((feature) => !condition.gatewayFeatures.includes(feature));
    if (condition.isGatewayRunning && lacking.length > 0)
      yield {
        kind: "gateways_differ",
        severity: "warning",
        subject: name,
        title: `The gateway of ${name} lacks ${listWords(lacking)}`,
        cause: "People who need that can't sign in there.",
        action: "Start it with the same flags for that as the other gateways.",
      };
  }
}

import { create } from "@bufbuild/protobuf";
import { dayMs, describeOneDisk, describeSuspension, listFewWords, listWords } from "@holdfast/base";
import { describeRollback, isCertain, isCopiedFolder } from "@holdfast/domain/cluster";
import type { Suspension } from "@holdfast/domain/kernel";
import { ProblemSchema, type Problem } from "@holdfast/proto/machines/v1/machines";
import { Intent, Liveness } from "@holdfast/proto/model/v1/model";
import { diskOfMasters } from "../cluster-warnings.ts";
import { describeUnreachableGateway } from "./connection-problems.ts";
import { checkDuplicates } from "./duplicate-problems.ts";
import { checkEncryption } from "./encryption-problems.ts";
import { incidentShownMs, isOutage, recoveryHelpPage, severities, type Finding } from "./finding.ts";
import type { OverviewInput } from "./input.ts";
import { checkMachines } from "./machine-problems.ts";
import { isSupervised } from "./machines.ts";
import { checkOffsite } from "./offsite-problems.ts";
import { servingGateways } from "./outages.ts";
import { checkProtection } from "./protection-problems.ts";
import { checkRestore } from "./restore-problems.ts";
import { checkWork } from "./work-problems.ts";

/**
 * Returns the problems that need an administrator's attention, the most urgent first.
 * docs/reference/problems.md lists their kinds.
 */
export function findProblems(view: OverviewInput, suspension?: Suspension): Problem[] {
  const singleDisk = [...checkSingleDisk(view)];
  // The notice about a single disk already recommends an off-site backup.
  const offsite = [...checkOffsite(view.offsite)].filter(
    ({ kind }) => kind !== "offsite_none" || singleDisk.length === 0,
  );
  return [
    ...checkPendingReports(view),
    ...checkRestore(view),
    ...checkSuspension(view, suspension),
    ...checkProtection(view),
    ...checkWork(view),
    ...checkStagedFiles(view),
    ...checkRollback(view),
    ...(view.outboundProblems ?? []),
    ...singleDisk,
    ...checkBackupsEnabled(view),
    ...checkLostBackupKey(view),
    ...offsite,
    ...(view.webhookProblems ?? []),
    ...(view.auditProblems ?? []),
    ...checkMachines(view),
    ...checkGatewaysReachable(view),
    ...checkDuplicates(view),
    ...checkEncryption(view),
    ...checkMachinesAgree(view),
  ]
    .sort((left, right) => rankOf(left) - rankOf(right))
    .map((finding) => create(ProblemSchema, finding));
}

/**
 * Returns a problem's position in the sort order. Offline or failed nodes, offline machines and missing disks are
 * listed after critical problems but before warnings, because they cause many of the warnings.
 */
function rankOf(finding: Finding): number {
  return isOutage(finding) || ["disk_absent", "node_failed"].includes(finding.kind)
    ? 0.5
    : severities.indexOf(finding.severity);
}

/**
 * Warns that the list of problems may be incomplete because some machines have not yet reported to a newly elected
 * leader. Machines without a supervisor are ignored, because they never report.
 */
function* checkPendingReports({ machines, status }: OverviewInput): Generator<Finding> {
  const pendingMachines = machines.filter((machine) => isSupervised(machine) && machine.liveness === "unknown");
  const pendingNodes = status.nodes.filter(
    ({ liveness, intent }) => liveness === Liveness.UNSPECIFIED && intent === Intent.ACTIVE,
  );
  const pending = [...pendingMachines, ...pendingNodes];
  if (pending.length === 0) return;
  yield {
    kind: "reports_pending",
    severity: "notice",
    title: `Waiting for ${listFewWords(pending.map(({ name }) => name))} to report to the new leader`,
    cause: "This list may be missing problems such as an offline node, a full disk or a failed backup.",
    action: "Wait a few seconds.",
  };
}

function* checkGatewaysReachable(view: OverviewInput): Generator<Finding> {
  const serving = servingGateways(view.machines, view.reachability);
  for (const machine of servingGateways(view.machines)) {
    const reason = view.reachability?.reasonOf("gateway", machine.host);
    if (reason !== undefined && !serving.includes(machine)) yield describeUnreachableGateway(machine.name, reason);
  }
}

function* checkStagedFiles({ status: { stagedFileCount } }: OverviewInput): Generator<Finding> {
  if (stagedFileCount > 0)
    yield {
      kind: "files_staged",
      severity: "warning",
      title: "Some new files have not reached the nodes yet",
      cause: `${stagedFileCount === 1 ? "1 small file is" : `${stagedFileCount} small files are`} stored only on the masters.`,
      action: "If this persists, check that the nodes are running, have free space and are reachable from the leader.",
      helpPage: "administration/manage-nodes-and-disks",
    };
}

/**
 * Reports a problem if the entire cluster is on one disk. Nothing is reported while any node's disks are unknown,
 * because that node may be on a different disk. Nothing is reported either once another disk has an off-site backup.
 */
function* checkSingleDisk({ status, machines, offsite }: OverviewInput): Generator<Finding> {
  const { masters, nodes, replication } = status;
  const protecting = offsite?.targets.filter(({ isReadOnly, hasIntactSnapshot }) => !isReadOnly && hasIntactSnapshot);
  if (protecting?.some((target) => target.status.contents?.isOnDataDisk !== true) === true) return;
  const disk = diskOfMasters(masters);
  const areNodesOnDisk = nodes.every(
    ({ disks }) => disks.length > 0 && disks.every(({ fileSystemId }) => fileSystemId === disk),
  );
  if (disk === undefined || machines.length > 1 || nodes.length === 0 || !areNodesOnDisk) return;
  yield { kind: "one_disk", severity: "notice", ...describeOneDisk(Math.min(replication, nodes.length)) };
}

function* checkSuspension({ nowMs }: OverviewInput, suspension: Partial<Suspension> = {}): Generator<Finding> {
  const { reason, sinceMs = 0 } = suspension;
  if (reason === undefined || nowMs - sinceMs >= incidentShownMs) return;
  yield { kind: "access_suspended", severity: "notice", sinceMs: BigInt(sinceMs), ...describeSuspension(reason) };
}

function* checkRollback({ rollback, nowMs }: OverviewInput): Generator<Finding> {
  if (rollback === undefined || nowMs - rollback.atMs >= incidentShownMs) return;
  // `checkOutbound` reports a copy until it has been confirmed.
  if (isCopiedFolder(rollback.evidence)) return;
  const { title, cause } = describeRollback(rollback.evidence);
  const isProven = isCertain(rollback.evidence);
  const remedy = isProven
    ? {
        action:
          "Confirm the suspended accounts on your Security page so that users can sign in again. Then check for missing files:",
        command: "holdfast admin fsck",
      }
    : {
        action: "If you restored a disk image, start Holdfast once with `--rolled-back`.",
      };
  yield {
    kind: "rolled_back",
    severity: isProven && nowMs - rollback.atMs < dayMs ? "warning" : "notice",
    sinceMs: BigInt(rollback.atMs),
    title,
    cause: `${cause}. Sync clients upload their newer files again, but a paused client must be reconnected first.`,
    ...remedy,
    helpPage: recoveryHelpPage,
  };
}

function* checkLostBackupKey({ backupKeyLostWith }: OverviewInput): Generator<Finding> {
  if (backupKeyLostWith === undefined) return;
  yield {
    kind: "backup_key_lost",
    severity: "warning",
    title: "The backup key is lost, unless you have saved it",
    cause: `The key was stored on ${backupKeyLostWith}, which has been removed or replaced, and no other machine has a copy. You cannot restore any backup without the key.`,
    action:
      "Start a machine that has a master once with `--new-backup-key`, and save the new key. Every machine then creates a new backup.",
    helpPage: "administration/back-up-and-restore",
  };
}

function* checkBackupsEnabled({ machines }: OverviewInput): Generator<Finding> {
  if (!machines.every(({ condition }) => condition?.backupIntervalMs === 0n)) return;
  yield {
    kind: "backup_off",
    severity: "notice",
    title: "Automatic backups are turned off on every machine",
    cause: "If all masters are lost, you need a backup of their metadata to restore the cluster.",
    action: "Restart at least one machine without `--backup-interval-seconds 0`.",
    helpPage: "administration/back-up-and-restore",
  };
}

/**
 * Reports a problem if machines run different versions, or if a feature is available on some gateways but not on
 * others.
 */
function* checkMachinesAgree({ machines }: OverviewInput): Generator<Finding> {
  const online = machines.flatMap(({ name, liveness, condition }) =>
    liveness === "live" && condition !== undefined ? [{ name, condition }] : [],
  );
  const byVersion = Map.groupBy(online, ({ condition }) => condition.version);
  if (byVersion.size > 1)
    yield {
      kind: "versions_mixed",
      severity: "warning",
      title: "The machines run different versions",
      cause: [...byVersion]
        .map(([version, members]) => `Version ${version} runs on ${listFewWords(members.map(({ name }) => name))}.`)
        .join(" "),
      action: "Upgrade the remaining machines.",
      helpPage: "administration/upgrade",
    };
  const features = [...new Set(online.flatMap(({ condition }) => condition.gatewayFeatures))];
  for (const { name, condition } of online) {
    const missing = features.filter((feature) => !condition.gatewayFeatures.includes(feature));
    if (condition.isGatewayRunning && missing.length > 0)
      yield {
        kind: "gateways_differ",
        severity: "warning",
        subject: name,
        title: `The gateway on ${name} is not set up for ${listWords(missing)}`,
        cause: `Users who need ${listWords(missing)} to sign in can't use this gateway.`,
        action: `Restart ${name} with the same settings as the other gateways.`,
        helpPage: "reference/settings",
      };
  }
}

import { equalBytes, listWords, nodeNamePattern, nodeNameRule, ok, splitAddress, type Result } from "@holdfast/base";
import { CrashSchema, type ReportRequest } from "@holdfast/proto/machines/v1/machines";
import { plainOf } from "@holdfast/proto/plain";
import type { DecideResult, Refusal } from "../../kernel/decision.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import { notInitialised, refuse, unchanged } from "../../kernel/refusals.ts";
import { clusterTable, nextId } from "../../kernel/state.ts";
import type { TableReader } from "../../store/tables.ts";
import { eventsOfEncryptionReport } from "../encryption/decide.ts";
import { admitByToken, readmit, type JoinProof } from "../nodes/decide-admission.ts";
import { findJoinToken, joinTokenTable } from "../nodes/join-tokens.ts";
import { nodeByNameTable, nodeByUuidTable, nodeTable, nodeUuidPattern } from "../nodes/tables.ts";
import { eventsOfCrashes } from "../operations/feature.ts";
import { replicationGoalOf, replicationRaised } from "../restore/state.ts";
import { mayNodesReturn } from "../setup/recovery.ts";
import { decideBackupKey } from "./backup-key.ts";
import { findPredecessor, replacedEvent } from "./predecessor.ts";
import {
  foundingMasterIdMax,
  listAllMachines,
  listMachines,
  machineChanged,
  numberedName,
  type MachineRow,
} from "./state.ts";

/** The number of machines that must have each role for the cluster to survive the failure of any one machine. */
export const machinesWanted = { master: 3, gateway: 2 } as const;
const nodesOfMachineMax = 256;
const backupKeyIdsMax = 64;

export interface ReportContext {
  readonly secretSha256: Uint8Array;
  /** The result of checking the credential that came with the report. */
  readonly proof: JoinProof;
  readonly atMs: number;
  /** The masters in the Raft group. */
  readonly members: readonly { readonly id: number; readonly address: string }[];
  readonly isAway: (machineId: number) => boolean;
  /** See `EncryptionReportContext`. */
  readonly encryptedSecret?: Uint8Array | undefined;
}

/** Returns the machine with this secret, even if it has been removed. */
export function findMachineBySecret(tables: TableReader, secretSha256: Uint8Array): MachineRow | undefined {
  return listAllMachines(tables).find((row) => equalBytes(row.secretSha256, secretSha256));
}

/**
 * Lets a new machine join, or records the changes that a known machine reports. Most reports produce no event. Errors:
 * `denied`, `invalidArgument`, `unavailable`, `precondition` (the machine that it would replace may still be running).
 */
export function decideReport(tables: TableReader, report: ReportRequest, context: ReportContext): DecideResult {
  const cluster = tables.get(clusterTable, []);
  if (cluster === undefined) return notInitialised();
  const flaw = flawOf(report);
  if (flaw !== undefined) return refuse("invalidArgument", flaw);
  const known = findMachineBySecret(tables, context.secretSha256);
  const admitted = known === undefined ? admit(tables, report, context) : ok<Admitted>({ row: known });
  if (!admitted.ok) return admitted;
  const { row: before, predecessor, tokenUsed } = admitted.value;
  // A restore reuses the first master ids. The machine that had one before must not take it from the restoring machine.
  const isRunning = ({ id, address }: ReportContext["members"][number]) =>
    context.members.some((member) => member.id === id && member.address === address);
  if (!foundersIn(tables, report, context).every(isRunning))
    return refuse("unavailable", "The machine that restored the cluster has not reported to the leader yet.");
  const row = withReport(tables, before, report, context);
  if (row.isRemoved) return unchanged;
  const change = known === undefined ? `joined at ${row.host}` : describeChange(known, row);
  const events: DomainEvent[] = predecessor === undefined ? [] : [replacedEvent(predecessor)];
  if (tokenUsed !== undefined) events.push(tokenUsed);
  if (change !== undefined) events.push(machineChanged(row, change));
  const crashes = report.crashes.map((crash) => plainOf(CrashSchema, crash));
  events.push(...eventsOfCrashes(tables, row.machineId, crashes));
  // Changing the number of replicas would replace a parity class, which only an administrator may do.
  if (cluster.usesParity !== true)
    events.push(...raiseReplication(tables, cluster.replication, row.nodeIds.length - before.nodeIds.length));
  if (context.proof.isAdmitted) events.push(...decideBackupKey(tables, row.machineId, report));
  const encryptionContext = { ...context, isTrusted: context.proof.isAdmitted };
  events.push(...eventsOfEncryptionReport(tables, row.machineId, report, encryptionContext));
  return ok({ events, outcome: {} });
}

/**
 * Returns the event that raises the number of replicas when nodes join. The number rises only if the cluster currently
 * keeps a replica on every node, and only up to its replication goal.
 */
function raiseReplication(tables: TableReader, current: number, addedNodeCount: number): readonly DomainEvent[] {
  const nodeCount = listMachines(tables).flatMap(({ nodeIds }) => nodeIds).length;
  const replication = Math.min(replicationGoalOf(tables), nodeCount + addedNodeCount);
  const isRaised = current === nodeCount && replication > nodeCount;
  return isRaised ? [replicationRaised(tables, replication)] : [];
}

/** The row of a machine before its report is applied, and the machine that it replaces. */
interface Admitted {
  readonly row: MachineRow;
  readonly predecessor?: MachineRow | undefined;
  /** The event that uses up the token with which the machine was readmitted. */
  readonly tokenUsed?: DomainEvent;
}

function admit(tables: TableReader, report: ReportRequest, context: ReportContext): Result<Admitted, Refusal> {
  const { proof, secretSha256, isAway } = context;
  if (!proof.isAdmitted && proof.credentialSha256 === undefined)
    return refuse("denied", "The cluster does not know this machine. Run `holdfast join` with a new token.");
  // A restore can move a machine's node folders into a new data folder, which has a new secret. The machine is then
  // recognised by its nodes.
  const former = listMachines(tables).find(({ nodeIds }) =>
    nodeIdsOf(tables, report).some((nodeId) => nodeIds.includes(nodeId)),
  );
  if (proof.isAdmitted && former !== undefined) return ok({ row: { ...former, secretSha256 } });
  // A machine that joins with the nodes of a member has lost its machine.json. Joining machines report no condition.
  if (former !== undefined && report.condition === undefined) return readmitMachine(tables, former, context);
  const admission = proof.isAdmitted
    ? ok({ joinTokenId: 0, givesKeys: true })
    : checkJoinToken(tables, report, context);
  if (!admission.ok) return admission;
  const { joinTokenId, givesKeys } = admission.value;
  const replaced = givesKeys && report.mayReplace ? findPredecessor(tables, report, isAway) : ok(undefined);
  if (!replaced.ok) return replaced;
  const predecessor = replaced.value;
  const { wantsMaster, hasGateway } = givesKeys ? chooseRoles(tables, report, context) : storageOnly;
  const row: MachineRow = {
    machineId: nextId(tables, "machine"),
    name: predecessor?.name ?? freeName(tables, report),
    secretSha256,
    joinTokenId,
    host: report.host,
    wantsMaster: predecessor?.wantsMaster ?? wantsMaster,
    masters: [],
    hasGateway,
    gatewayUrl: "",
    nodeIds: [],
    isRemoved: false,
    replicationGoal: proof.isAdmitted ? report.replicationGoal : (predecessor?.replicationGoal ?? 0),
  };
  return ok({ row, predecessor });
}

/** Gives an existing machine a new secret, if its token readmits one of its nodes. */
function readmitMachine(tables: TableReader, row: MachineRow, context: ReportContext): Result<Admitted, Refusal> {
  const used = readmit(tables, row.nodeIds, context);
  return used.ok ? ok({ row: { ...row, secretSha256: context.secretSha256 }, tokenUsed: used.value }) : used;
}

/** Checks that a new machine's join token is valid and unused, and that it allows the requested roles. */
function checkJoinToken(
  tables: TableReader,
  report: ReportRequest,
  context: ReportContext,
): Result<{ readonly joinTokenId: number; readonly givesKeys: boolean }, Refusal> {
  const admission = admitByToken(tables, { clusterId: "" }, context);
  if (!admission.ok) return admission;
  const joinTokenId = admission.value;
  // A join token is marked as used only when the machine's node joins, which happens a moment later. Until then, the
  // machines' rows are the only record that the token has been used.
  const usedBy = listAllMachines(tables).find((row) => joinTokenId !== 0 && row.joinTokenId === joinTokenId);
  if (usedBy !== undefined)
    return refuse("denied", `This join token was already used by ${usedBy.name}. Each machine needs its own token.`);
  const givesKeys = tables.get(joinTokenTable, [joinTokenId])?.givesKeys === true;
  if (!givesKeys && (report.wantsMaster === true || report.wantsGateway === true))
    return refuse(
      "denied",
      "This join token is for storage only, so the machine can't have the master or gateway role.",
    );
  return ok({ joinTokenId, givesKeys });
}

type Roles = Pick<MachineRow, "wantsMaster" | "hasGateway">;

const storageOnly: Roles = { wantsMaster: false, hasGateway: false };

/** Returns the roles that a new machine has requested. By default, it gets the roles that the cluster lacks. */
function chooseRoles(tables: TableReader, report: ReportRequest, { isAway }: ReportContext): Roles {
  const present = listMachines(tables).filter(({ machineId }) => !isAway(machineId));
  const lacksMaster = present.filter((row) => row.wantsMaster).length < machinesWanted.master;
  const lacksGateway = present.filter((row) => row.hasGateway).length < machinesWanted.gateway;
  // A machine that is already running was missing from a restored backup, so it keeps the roles that it has.
  const hasRun = report.condition !== undefined;
  return {
    wantsMaster: report.wantsMaster ?? (hasRun ? report.masters.length > 0 : lacksMaster),
    hasGateway: report.wantsGateway ?? (hasRun ? report.gatewayUrl !== "" : lacksGateway),
  };
}

/**
 * Returns a unique name for a new machine. Node names are avoided too, because the machine's node gets the same name.
 */
function freeName(tables: TableReader, report: ReportRequest): string {
  const nodeIds = nodeIdsOf(tables, report);
  // The node of a machine that founds or restores the cluster can join before the machine has reported it.
  const isOwn = (nodeId: number): boolean =>
    nodeIds.includes(nodeId) ||
    (report.masters.length > 0 &&
      splitAddress(tables.get(nodeTable, [nodeId])?.address ?? "").host === report.host &&
      listMachines(tables).length === 0);
  for (let number = 1; ; number++) {
    const name = numberedName(report.name, number);
    const node = tables.get(nodeByNameTable, [name]);
    if (node !== undefined && !isOwn(node.nodeId)) continue;
    if (listMachines(tables).every((row) => row.name !== name)) return name;
  }
}

/** Applies a machine's report to its row. Masters and nodes that belong to another machine are ignored. */
function withReport(tables: TableReader, row: MachineRow, report: ReportRequest, context: ReportContext): MachineRow {
  const machines = listAllMachines(tables);
  const founders = foundersIn(tables, report, context);
  const masters = row.masters.map((master) => ({
    ...master,
    address: report.masters.find(({ id }) => id === master.id)?.address ?? master.address,
  }));
  const newNodeIds = nodeIdsOf(tables, report).filter(
    (nodeId) => !machines.some(({ nodeIds }) => nodeIds.includes(nodeId)) && mayAdopt(tables, row, nodeId, context),
  );
  // The machine that founds or restores the cluster gets all roles.
  const roles =
    founders.length > 0
      ? { ...row, wantsMaster: true, hasGateway: true, isRemoved: false }
      : { ...row, hasGateway: row.hasGateway || (context.proof.isAdmitted && report.wantsGateway === true) };
  return {
    ...roles,
    host: report.host,
    masters: [...masters, ...founders],
    gatewayUrl: roles.hasGateway ? report.gatewayUrl : "",
    nodeIds: [...row.nodeIds, ...newNodeIds],
  };
}

/**
 * Whether a machine may claim a node that belongs to no machine. A storage-only machine could report any node, so it
 * gets only a node that joined with one of its tokens, or one that has returned without a token after a restore.
 */
function mayAdopt(tables: TableReader, row: MachineRow, nodeId: number, { proof, atMs }: ReportContext): boolean {
  if (proof.isAdmitted || row.wantsMaster) return true;
  const joinTokenId = tables.get(nodeTable, [nodeId])?.joinTokenId;
  if (joinTokenId === 0) return mayNodesReturn(tables, atMs);
  const presented = proof.credentialSha256 && findJoinToken(tables, proof.credentialSha256);
  return joinTokenId === row.joinTokenId || joinTokenId === presented?.joinTokenId;
}

/** Returns the reported masters that founded or restored the cluster, and do not belong to a machine yet. */
function foundersIn(
  tables: TableReader,
  report: ReportRequest,
  { proof, members }: ReportContext,
): MachineRow["masters"] {
  return report.masters
    .filter(({ id }) => proof.isAdmitted && id <= foundingMasterIdMax && members.some((member) => member.id === id))
    .filter(({ id }) => !listAllMachines(tables).some(({ masters }) => masters.some((master) => master.id === id)))
    .map(({ id, address }) => ({ id, address, isLeaving: false }));
}

function nodeIdsOf(tables: TableReader, { nodeUuids }: ReportRequest): readonly number[] {
  return [...new Set(nodeUuids)].flatMap((nodeUuid) => tables.get(nodeByUuidTable, [nodeUuid])?.nodeId ?? []);
}

/** Describes the most important change, or returns undefined if nothing has changed. */
function describeChange(before: MachineRow, after: MachineRow): string | undefined {
  if (before.host !== after.host) return `moved to ${after.host}`;
  if (before.hasGateway !== after.hasGateway) return "was given the gateway role";
  const started = after.masters.filter(
    ({ id, address }) => !before.masters.some((old) => old.id === id && old.address === address),
  );
  if (started.length > 0) return `runs ${listWords(started.map(({ id, address }) => `master-${id} at ${address}`))}`;
  if (before.gatewayUrl !== after.gatewayUrl)
    return after.gatewayUrl === "" ? "runs no gateway" : `serves at ${after.gatewayUrl}`;
  if (before.nodeIds.length === after.nodeIds.length) return undefined;
  return after.nodeIds.length === 1 ? "runs a node" : `runs ${after.nodeIds.length} nodes`;
}

function flawOf(report: ReportRequest): string | undefined {
  const { name, host, masters, nodeUuids, gatewayUrl, backupRecipient, diskKey } = report;
  if (nodeUuids.length > nodesOfMachineMax || !nodeUuids.every((uuid) => nodeUuidPattern.test(uuid)))
    return `A machine can have at most ${nodesOfMachineMax} nodes, and each node id must be 32 hex digits.`;
  if (!nodeNamePattern.test(name)) return `A machine's name ${nodeNameRule}.`;
  if (!/^[\w.:-]{1,253}$/.test(host)) return "A machine's address must be a host name or an IP address.";
  if (!masters.every(({ address }) => /^[\w.:[\]-]{1,255}:\d{1,5}$/.test(address)))
    return "A master's address must be host:port.";
  if (!/^(https?:\/\/[!-~]{1,500})?$/.test(gatewayUrl)) return "A gateway's address must be a URL.";
  const { backupKeyIds = [], confirmedRecipient = "" } = diskKey ?? {};
  if (backupKeyIds.length > backupKeyIdsMax || !backupKeyIds.every((id) => /^[0-9a-z]{12}$/.test(id)))
    return `A machine can accept at most ${backupKeyIdsMax} backup keys, and each id must have 12 letters or digits.`;
  const areKeysValid = [backupRecipient, confirmedRecipient].every((key) => /^(age1[0-9a-z]{58,2000})?$/.test(key));
  return areKeysValid ? undefined : "The backup key must be an age public key.";
}

/** Replays machine removals, node removals and data protection settings on top of a backup (ADR 80). */
import { compareStorageClasses, parityCountOf, toHex, type StorageClass } from "@holdfast/base";
import {
  listAllMachines,
  listNodes,
  machineChanged,
  nodeByUuidTable,
  nodeIntent,
  nodeTable,
  trashRetentionTable,
  type NodeRow,
} from "@holdfast/domain/cluster";
import { clusterClassOf, clusterTable, nextId, type DomainEvent } from "@holdfast/domain/kernel";
import type { TableReader } from "@holdfast/domain/store";
import { classedFolderIds, folderClassTable, formerClassTable, lineageOf, ownClassOf } from "@holdfast/domain/tree";
import type { Steps } from "./plan.ts";
import type { RecordedState } from "./recorded-state.ts";

/** Replays the machines, the removed nodes, the trash retention and the replication factor. */
export function* replayCluster(tables: TableReader, recorded: RecordedState): Steps<void> {
  yield* replayMachines(tables, recorded);
  for (const [, node] of recorded.rowsOf(nodeTable))
    if (node.intent === nodeIntent.removed) yield nodeRemoval(tables, node);

  const trash = recorded.tables.get(trashRetentionTable, []);
  if (trash !== undefined && trash.days !== tables.get(trashRetentionTable, [])?.days)
    yield [{ kind: "trashRetentionChanged", days: trash.days, sinceMs: trash.sinceMs }];

  // The replication factor is never lowered, because that would delete replicas just when some may have been lost. It
  // is also capped at the number of known nodes, because a higher factor could block uploads.
  const replication = Math.min(recorded.tables.get(clusterTable, [])?.replication ?? 0, listNodes(tables).length);
  const isStronger = compareStorageClasses(`replicas-${replication}`, clusterClassOf(tables)) > 0;
  if (tables.get(clusterTable, []) !== undefined && isStronger && !hasParity(clusterClassOf(recorded.tables)))
    yield [{ kind: "replicationChanged", replication }];
}

/**
 * Replays the classes of folders, and a parity class of the cluster. Call it after the files have been replayed.
 *
 * A parity class that was in force applies immediately even if it is weaker than the class in the backup, because the
 * replicas may no longer fit on the disks. Any other weaker class of a folder waits for the usual delay again.
 */
export function* replayStorageClasses(tables: TableReader, recorded: RecordedState): Steps<void> {
  const recordedIds = [...recorded.rowsOf(folderClassTable)].map(([[entryId]]) => entryId);
  const changes = [...new Set([...recordedIds, ...classedFolderIds(tables)])].flatMap((entryId) => {
    const depth = lineageOf(tables, entryId).length;
    const own = recorded.tables.get(folderClassTable, [entryId])?.storageClass;
    const isInForce = recorded.tables.get(formerClassTable, [entryId]) === undefined;
    const isImmediate = isInForce && own !== undefined && hasParity(own);
    const endsDelay = isImmediate && tables.get(formerClassTable, [entryId]) !== undefined;
    const isChanged = depth > 0 && (own !== ownClassOf(tables, entryId) || endsDelay);
    return isChanged ? { depth, event: { entryId, storageClass: own ?? "", isImmediate } } : [];
  });
  // Subfolders come first. Otherwise, they would inherit the new class of a parent, and keep it as their former class.
  for (const { event } of changes.toSorted((one, other) => other.depth - one.depth))
    yield [{ kind: "folderClassSet", ...event }];
  // The cluster comes last, so that no replica is trimmed until the folders' classes have reached their chunks.
  const storageClass = clusterClassOf(recorded.tables);
  if (tables.get(clusterTable, []) !== undefined && hasParity(storageClass) && storageClass !== clusterClassOf(tables))
    yield [{ kind: "storageClassChanged", storageClass }];
}

function hasParity(storageClass: StorageClass): boolean {
  return parityCountOf(storageClass) > 0;
}

/**
 * Replays removals and roles, so that a machine that was removed or lost a role does not get backups and keys again.
 */
function* replayMachines(tables: TableReader, recorded: RecordedState): Steps<void> {
  const knownRows = new Map(listAllMachines(tables).map((row) => [toHex(row.secretSha256), row]));
  for (const last of listAllMachines(recorded.tables)) {
    const { isRemoved, wantsMaster, hasGateway } = last;
    const row = knownRows.get(toHex(last.secretSha256));
    if (row === undefined) {
      const machineId = nextId(tables, "machine");
      const removed = { ...last, machineId, joinTokenId: 0, masters: [], nodeIds: [] };
      if (isRemoved) yield [machineChanged(removed, "was removed before the restore")];
    } else if (isRemoved !== row.isRemoved || wantsMaster !== row.wantsMaster || hasGateway !== row.hasGateway) {
      const changed = { ...row, isRemoved, wantsMaster, hasGateway };
      yield [machineChanged(changed, "has the roles that it had before the restore")];
    }
  }
}

function nodeRemoval(tables: TableReader, node: NodeRow): readonly DomainEvent[] {
  const known = tables.get(nodeByUuidTable, [node.nodeUuid]);
  if (known !== undefined) {
    // The node is removed even if the backup says that it holds the only replica of a chunk. The original removal was
    // allowed only after such chunks had been copied or abandoned, and other nodes report the copies when they connect.
    const { nodeId } = known;
    const isRemoved = tables.get(nodeTable, [nodeId])?.intent === nodeIntent.removed;
    return isRemoved ? [] : [{ kind: "nodeRemoved", nodeId, copiesLeft: 0 }];
  }
  // The node joined after the backup was made, so it has no row in the tables. Add a row that marks the node as
  // removed, because the node could otherwise use its certificate to rejoin after the restore.
  const nodeId = nextId(tables, "node");
  const { nodeUuid, address, ip, mac, capacityBytes, zone, rack } = node;
  const isNameTaken = listNodes(tables).some(({ name }) => name === node.name);
  const name = isNameTaken ? nodeUuid : node.name;
  return [
    { kind: "nodeJoined", nodeId, nodeUuid, name, address, ip, mac, capacityBytes, zone, rack, joinTokenId: 0 },
    { kind: "nodeRemoved", nodeId, copiesLeft: 0 },
  ];
}

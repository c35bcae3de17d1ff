import { splitAddress, type Result } from "@holdfast/base";
import type { Decision, Refusal } from "../../kernel/decision.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import { refuse } from "../../kernel/refusals.ts";
import type { TableReader } from "../../store/tables.ts";
import { countHeldReplicas } from "../chunks/node-copy-sets.ts";
import { listAllMachines, remainingNodesOf } from "../machines/state.ts";
import { outJoinTokenIds } from "./join-tokens.ts";
import { countLosses } from "./losses.ts";
import { findNode } from "./refusals.ts";
import { replacementTable, tokenReplacesTable } from "./replacements.ts";
import { replicasCount, standingsIn } from "./standing.ts";
import {
  listNodes,
  nodeByNameTable,
  nodeIntent,
  nodeName,
  nodeNameLengthMax,
  nodeTable,
  type NodeRow,
  intentDetailsTable,
  removalScope,
} from "./tables.ts";

/** The name and labels of a new node. A replacement node inherits them from the old node. */
export interface Place {
  readonly name: string;
  readonly zone: string;
  readonly rack: string;
}

/** Returns the node if it may be replaced. Errors: `notFound`, `precondition` (removed, or already replaced). */
export function checkReplaceable(tables: TableReader, nodeId: number): Result<NodeRow, Refusal> {
  const found = findNode(tables, nodeId);
  if (!found.ok) return found;
  const replacement = tables.get(replacementTable, [nodeId]);
  if (replacement === undefined) return found;
  const successor = nodeName(tables, replacement.byNodeId);
  return refuse(
    "precondition",
    `${found.value.name} was already replaced by ${successor} and is moving its replicas there. Replace ${successor} instead.`,
  );
}

/** Revokes any other unused join tokens that would replace this node, because a node can be replaced only once. */
export function revokeTokensFor(tables: TableReader, nodeId: number): readonly DomainEvent[] {
  return outJoinTokenIds(tables)
    .filter((joinTokenId) => tables.get(tokenReplacesTable, [joinTokenId])?.nodeId === nodeId)
    .map((joinTokenId) => ({ kind: "joinTokenRevoked", joinTokenId, reason: "revoked" }));
}

/**
 * Handles a node that joins with a replacement token. Returns the new node's name and labels, and the events that
 * retire the old node. The new node inherits the old node's name and labels even if the old node has been removed in
 * the meantime.
 */
export function takePlace(
  tables: TableReader,
  { joinTokenId, byNodeId, own }: { readonly joinTokenId: number; readonly byNodeId: number; readonly own: Place },
): { readonly place: Place; readonly events: readonly DomainEvent[] } {
  const replaces = tables.get(tokenReplacesTable, [joinTokenId]);
  const row = replaces === undefined ? undefined : tables.get(nodeTable, [replaces.nodeId]);
  if (row === undefined) return { place: own, events: [] };
  const { nodeId, name, zone, rack } = row;
  const place = { name, zone, rack };
  const isGone = row.intent === nodeIntent.removed || tables.get(replacementTable, [nodeId]) !== undefined;
  if (isGone) return { place, events: [] };
  return { place, events: [nodeReplaced(tables, row, byNodeId)] };
}

/**
 * Handles the first node that joins from the host of a replaced machine, which takes over from all of that machine's
 * nodes. Returns undefined if there are no such nodes. The new node inherits the labels, unless it has its own.
 */
export function takePlaceOfMachine(
  tables: TableReader,
  { byNodeId, own }: { readonly byNodeId: number; readonly own: Place & { readonly address: string } },
): { readonly place: Place; readonly events: readonly DomainEvent[] } | undefined {
  const rows = listAllMachines(tables)
    .filter(({ isRemoved, host }) => isRemoved && host === splitAddress(own.address).host)
    .flatMap((machine) => remainingNodesOf(tables, machine))
    .filter(({ nodeId }) => tables.get(replacementTable, [nodeId]) === undefined);
  const [first] = rows;
  if (first === undefined) return undefined;
  const place = { name: own.name, zone: own.zone || first.zone, rack: own.rack || first.rack };
  return { place, events: rows.map((row) => nodeReplaced(tables, row, byNodeId)) };
}

function nodeReplaced(tables: TableReader, { nodeId, name }: NodeRow, byNodeId: number): DomainEvent {
  const retiredName = retiredNameOf(tables, name);
  return { kind: "nodeReplaced", nodeId, byNodeId, retiredName, copiesTotal: countHeldReplicas(tables, nodeId) };
}

/**
 * Removes the nodes that were replaced or marked for removal, and are no longer needed. A node that is up is removed once
 * it has been drained. A node that is down is removed once all its chunks have enough replicas elsewhere.
 */
export function decideRetire(tables: TableReader): Decision {
  const isLeaving = ({ nodeId }: NodeRow): boolean =>
    tables.get(replacementTable, [nodeId]) !== undefined ||
    tables.get(intentDetailsTable, [nodeId])?.removalScope === removalScope.node;
  const events = listNodes(tables)
    .filter((row) => row.intent !== nodeIntent.active && isLeaving(row))
    .filter((row) => isSuperfluous(tables, row))
    .map(({ nodeId }) => ({ kind: "nodeRemoved" as const, nodeId, copiesLeft: countHeldReplicas(tables, nodeId) }));
  return { events, outcome: {} };
}

/** Whether a node that is leaving can be removed without any chunk losing protection. */
export function isSuperfluous(tables: TableReader, row: NodeRow): boolean {
  if (!row.isDown && row.intent !== nodeIntent.failed && row.intent !== nodeIntent.drained) return false;
  if (replicasCount(row) && row.unavailableDisks !== undefined) return false;
  // A drained node is checked too, because an upload may commit chunks that it wrote there before the drain.
  const standings = standingsIn(tables);
  const short = countLosses(tables, row.nodeId, standings.stays);
  const last = countLosses(tables, row.nodeId, standings.counts);
  return short.shortCount === 0 && last.lastReplicasCount === 0;
}

function retiredNameOf(tables: TableReader, name: string): string {
  for (let number = 1; ; number++) {
    const ending = number === 1 ? ".old" : `.old${number}`;
    const candidate = `${name.slice(0, nodeNameLengthMax - ending.length)}${ending}`;
    if (tables.get(nodeByNameTable, [candidate]) === undefined) return candidate;
  }
}

import { must } from "@holdfast/base";
import type { EventOf } from "../../kernel/events.ts";
import type { EvolveContext } from "../../kernel/evolve-context.ts";
import { noteId } from "../../kernel/state.ts";
import type { Tables } from "../../store/tables.ts";
import { storeClusterClass } from "../stripes/class-pass.ts";
import { endJoinToken, joinTokenState } from "./join-tokens.ts";
import { replacementTable } from "./replacements.ts";
import {
  intentDetailsTable,
  nodeByNameTable,
  nodeByUuidTable,
  nodeIntent,
  nodeTable,
  removalScope,
  type IntentDetailsRow,
  type NodeIntent,
  type NodeRow,
} from "./tables.ts";

/** Returns the details of an intent that the current event sets. */
export function detailsOf(
  { atMs, actor }: EvolveContext,
  details: Partial<IntentDetailsRow> & Pick<IntentDetailsRow, "reason">,
): IntentDetailsRow {
  return { sinceMs: atMs, actor, endsAtMs: 0, copiesTotal: 0, ...details };
}

/** Renames the replaced node and starts draining it. Its name goes to the new node, which joins in the same batch. */
export function onReplaced(tables: Tables, event: EventOf<"nodeReplaced">, context: EvolveContext): void {
  const { nodeId, byNodeId, retiredName, copiesTotal } = event;
  const { name, intent } = nodeOf(tables, nodeId);
  tables.set(replacementTable, [nodeId], { byNodeId, replacedAtMs: context.atMs });
  tables.delete(nodeByNameTable, [name]);
  tables.set(nodeByNameTable, [retiredName], { nodeId });
  changeNode(tables, nodeId, { name: retiredName });
  // A failed node is not drained, because the intent "draining" would make its replicas count again.
  if (intent === nodeIntent.failed) return;
  const details = detailsOf(context, { reason: `replaced by ${name}`, copiesTotal });
  changeIntent(tables, nodeId, { intent: nodeIntent.draining, details });
}

/** Marks a node for removal. The mark is part of the node's intent, so returning it to service cancels the removal. */
export function onRemovalScheduled(tables: Tables, { nodeId, isWithMachine }: EventOf<"nodeRemovalScheduled">): void {
  const details = tables.get(intentDetailsTable, [nodeId]);
  const scope = isWithMachine ? removalScope.machine : removalScope.node;
  if (details !== undefined) tables.set(intentDetailsTable, [nodeId], { ...details, removalScope: scope });
}

/** Stores a new node, and marks its join token as used. */
export function onJoined(tables: Tables, event: EventOf<"nodeJoined">, context: EvolveContext): void {
  const { kind: _, ...fields } = event;
  const { nodeId, joinTokenId } = event;
  const state = { intent: nodeIntent.active, isDown: false, downReason: "", changedAtMs: context.atMs };
  noteId(tables, "node", nodeId);
  tables.set(nodeTable, [nodeId], { ...fields, ...state });
  tables.set(nodeByUuidTable, [event.nodeUuid], { nodeId });
  tables.set(nodeByNameTable, [event.name], { nodeId });
  if (joinTokenId === 0) return;
  endJoinToken(tables, joinTokenId, {
    state: joinTokenState.used,
    endedAtMs: context.atMs,
    usedByNodeId: nodeId,
  });
}

/** Stores the configured number of replicas. */
export function onReplicationChanged(tables: Tables, event: EventOf<"replicationChanged">): void {
  storeClusterClass(tables, { replication: event.replication, usesParity: undefined });
}

/** Sets a node's intent. If `details` is undefined, the details of the previous intent are deleted. */
export function changeIntent(
  tables: Tables,
  nodeId: number,
  change: { readonly intent: NodeIntent; readonly details: IntentDetailsRow | undefined },
): void {
  changeNode(tables, nodeId, { intent: change.intent });
  if (change.details === undefined) tables.delete(intentDetailsTable, [nodeId]);
  else tables.set(intentDetailsTable, [nodeId], change.details);
}

/** Changes some fields of a node's row. */
export function changeNode(tables: Tables, nodeId: number, change: Partial<NodeRow>): void {
  tables.set(nodeTable, [nodeId], { ...nodeOf(tables, nodeId), ...change });
}

/** Returns the row of a node that must exist. */
export function nodeOf(tables: Tables, nodeId: number): NodeRow {
  return must(tables.get(nodeTable, [nodeId]), "an event about a node follows its joining");
}

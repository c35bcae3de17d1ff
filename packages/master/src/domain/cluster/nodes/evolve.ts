import { must } from "@holdfast/base";
import type { EventOf } from "../../kernel/events.ts";
import type { EvolveContext, Evolvers } from "../../kernel/evolve-context.ts";
import { clusterTable, housekeepingTable, noteId } from "../../kernel/state.ts";
import type { Tables } from "../../store/tables.ts";
import { addDrill, endDrill } from "./drills.ts";
import { noteFlap } from "./flapping.ts";
import { addJoinToken, endJoinToken, joinTokenState } from "./join-tokens.ts";
import { replacementTable, tokenReplacesTable } from "./replacements.ts";
import {
  nodeByNameTable,
  nodeByUuidTable,
  nodeIntent,
  nodeOrderTable,
  nodeTable,
  type NodeOrderRow,
  type NodeRow,
} from "./tables.ts";

/**
 * Applies the events of the fleet to the tables. None of them touches chunks: which copies count follows from the node's row when it is
 * asked (`standing.ts`), so the death of a node costs one row however much it holds.
 */
export const fleetEvolvers = {
  nodeJoined: onJoined,
  nodeReported: (tables, event) => {
    const { kind: _, nodeId, ...facts } = event;
    changeNode(tables, nodeId, facts);
  },
  nodeDown: (tables, { nodeId, reason, drillId }, { atMs }) => {
    // Maintenance and drills don't count as flapping.
    if (drillId === 0 && nodeOf(tables, nodeId).intent !== nodeIntent.maintenance) noteFlap(tables, nodeId, atMs);
    changeNode(tables, nodeId, { isDown: true, downReason: reason, changedAtMs: atMs });
  },
  nodeUp: (tables, { nodeId }, { atMs }) =>
    changeNode(tables, nodeId, { isDown: false, downReason: "", changedAtMs: atMs }),
  nodeLabelled: (tables, { nodeId, zone, rack }) => changeNode(tables, nodeId, { zone, rack }),
  nodeDraining: (tables, { nodeId, reason, copiesTotal }, context) =>
    changeIntent(tables, nodeId, {
      intent: nodeIntent.draining,
      order: orderOf(context, { reason, copiesTotal }),
    }),
  nodeDrained: (tables, { nodeId }) =>
    changeIntent(tables, nodeId, { intent: nodeIntent.drained, order: tables.get(nodeOrderTable, [nodeId]) }),
  nodeActivated: (tables, { nodeId }) => changeIntent(tables, nodeId, { intent: nodeIntent.active, order: undefined }),
  maintenanceStarted: (tables, { nodeId, reason, endsAtMs }, context) =>
    changeIntent(tables, nodeId, {
      intent: nodeIntent.maintenance,
      order: orderOf(context, { reason, endsAtMs }),
    }),
  nodeFailed: (tables, { nodeId, reason }, context) =>
    changeIntent(tables, nodeId, { intent: nodeIntent.failed, order: orderOf(context, { reason }) }),
  nodeRemoved: (tables, { nodeId }) => {
    // Its name is free for the node that replaces it; its identity is kept, to be refused.
    tables.delete(nodeByNameTable, [nodeOf(tables, nodeId).name]);
    changeIntent(tables, nodeId, { intent: nodeIntent.removed, order: undefined });
  },
  nodeReplaced: onReplaced,
  replicationChanged: onReplicationChanged,
  housekeepingChanged: (tables, { isBalancePaused, isRepairPaused, isMassLossAccepted }) =>
    tables.set(housekeepingTable, [], { isBalancePaused, isRepairPaused, isMassLossAccepted }),
  joinTokenIssued: (tables, event, { atMs, actor }) => {
    const { kind: _, replacesNodeId, ...facts } = event;
    const state = { state: joinTokenState.out, endedAtMs: 0, usedByNodeId: 0 };
    noteId(tables, "joinToken", facts.joinTokenId);
    if (replacesNodeId !== 0) tables.set(tokenReplacesTable, [facts.joinTokenId], { nodeId: replacesNodeId });
    addJoinToken(tables, { ...facts, ...state, issuedAtMs: atMs, actor });
  },
  joinTokenRevoked: (tables, { joinTokenId, reason }, { atMs }) => {
    const state = reason === "expired" ? joinTokenState.expired : joinTokenState.revoked;
    endJoinToken(tables, joinTokenId, { state, endedAtMs: atMs, usedByNodeId: 0 });
  },
  drillStarted: (tables, event, { atMs, actor }) => {
    const { kind: _, ...facts } = event;
    noteId(tables, "drill", facts.drillId);
    addDrill(tables, { ...facts, startedAtMs: atMs, actor, endedAtMs: 0 });
  },
  drillEnded: (tables, { drillId }, { atMs }) => endDrill(tables, drillId, atMs),
} satisfies Partial<Evolvers>;

function orderOf(
  { atMs, actor }: EvolveContext,
  order: Partial<NodeOrderRow> & Pick<NodeOrderRow, "reason">,
): NodeOrderRow {
  return { sinceMs: atMs, actor, endsAtMs: 0, copiesTotal: 0, ...order };
}

/** Its name goes to the newcomer, which joins in the same batch; it gives its copies away under another one. */
function onReplaced(tables: Tables, event: EventOf<"nodeReplaced">, { atMs, actor }: EvolveContext): void {
  const { nodeId, byNodeId, retiredName, copiesTotal } = event;
  const { name, intent } = nodeOf(tables, nodeId);
  tables.set(replacementTable, [nodeId], { byNodeId, replacedAtMs: atMs });
  tables.delete(nodeByNameTable, [name]);
  tables.set(nodeByNameTable, [retiredName], { nodeId });
  changeNode(tables, nodeId, { name: retiredName });
  // A failed node is not drained, because its copies would count again.
  if (intent === nodeIntent.failed) return;
  const order = { reason: `replaced by ${name}`, sinceMs: atMs, endsAtMs: 0, copiesTotal, actor };
  changeIntent(tables, nodeId, { intent: nodeIntent.draining, order });
}

function onJoined(tables: Tables, event: EventOf<"nodeJoined">, context: EvolveContext): void {
  const { kind: _, ...facts } = event;
  const { nodeId, joinTokenId } = event;
  const state = { intent: nodeIntent.active, isDown: false, downReason: "", changedAtMs: context.atMs };
  noteId(tables, "node", nodeId);
  tables.set(nodeTable, [nodeId], { ...facts, ...state });
  tables.set(nodeByUuidTable, [event.nodeUuid], { nodeId });
  tables.set(nodeByNameTable, [event.name], { nodeId });
  if (joinTokenId === 0) return;
  endJoinToken(tables, joinTokenId, {
    state: joinTokenState.used,
    endedAtMs: context.atMs,
    usedByNodeId: nodeId,
  });
}

function onReplicationChanged(tables: Tables, event: EventOf<"replicationChanged">): void {
  const cluster = must(tables.get(clusterTable, []), "the cluster begins before its settings change");
  tables.set(clusterTable, [], { ...cluster, replication: event.replication });
}

function changeIntent(
  tables: Tables,
  nodeId: number,
  change: { readonly intent: number; readonly order: NodeOrderRow | undefined },
): void {
  changeNode(tables, nodeId, { intent: change.intent });
  if (change.order === undefined) tables.delete(nodeOrderTable, [nodeId]);
  else tables.set(nodeOrderTable, [nodeId], change.order);
}

function changeNode(tables: Tables, nodeId: number, change: Partial<NodeRow>): void {
  tables.set(nodeTable, [nodeId], { ...nodeOf(tables, nodeId), ...change });
}

function nodeOf(tables: Tables, nodeId: number): NodeRow {
  return must(tables.get(nodeTable, [nodeId]), "a fact about a node follows its joining");
}

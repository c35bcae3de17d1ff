import { describe, expect, test } from "vitest";
import { decideFleet } from "../../decide-fleet.ts";
import type { AdminCommand } from "../../kernel/commands.ts";
import { decideRetireMachine, explainWaitingRemoval } from "../machines/decide-commands.ts";
import { founded, uuids } from "../machines/testing/founded.ts";
import { decideRetire } from "./decide-replacement.ts";
import { nodeIntent, nodeTable } from "./tables.ts";

/** Five nodes, of which nodes 4 and 5 are on machine 2. One chunk has its three replicas on nodes 1, 4 and 5. */
function cluster() {
  const { world, apply, report, roles } = founded();
  report(2, { nodeUuids: uuids(4, 5), name: "attic", gatewayUrl: "http://attic" });
  const chunkId = world.store(3);
  const copyTo = (...nodeIds: number[]) => {
    for (const nodeId of nodeIds) world.report(nodeId, { added: [world.replica(chunkId)] });
  };
  for (const nodeId of world.confirmed(chunkId)) world.report(nodeId, { missingChunkIds: [chunkId] });
  copyTo(1, 4, 5);
  const run = (request: AdminCommand) =>
    apply(decideFleet(world.tables, { kind: "fleet", request, candidateChunkIds: [] }, world.context));
  /** Reports the nodes as drained, runs both controllers, and returns the intents of nodes 4 and 5. */
  const settle = (...drainedIds: number[]) => {
    for (const nodeId of drainedIds) world.fold({ kind: "nodeDrained", nodeId });
    for (const decide of [decideRetire, decideRetireMachine]) world.fold(...decide(world.tables).events);
    const words = Object.entries(nodeIntent);
    return [4, 5].map((id) => words.find(([, intent]) => intent === world.tables.get(nodeTable, [id])?.intent)?.[0]);
  };
  return { world, run, settle, copyTo, roles };
}

const removeNode = (nodeId: number): AdminCommand => ({
  case: "removeNode",
  value: { nodeId, isForced: false, drainsFirst: true },
});
const removeMachine: AdminCommand = {
  case: "removeMachine",
  value: { machineId: 2, isForced: false, drainsFirst: true },
};
const activate: AdminCommand = { case: "activateNode", value: { nodeId: 4 } };

describe("removing with `drainsFirst`", () => {
  test("a node is drained, and removed only when its replicas are stored elsewhere", () => {
    const { run, settle, copyTo } = cluster();
    expect([run(removeNode(4)), run(removeNode(4))]).toEqual([2, 0]);
    expect(settle()).toEqual(["draining", "active"]);
    expect(settle(4)).toEqual(["drained", "active"]);
    copyTo(2);
    expect(settle()).toEqual(["removed", "active"]);
  });

  test("a node that nothing depends on is removed immediately", () => {
    const { world, run } = cluster();
    run(removeNode(3));
    expect(world.tables.get(nodeTable, [3])?.intent).toBe(nodeIntent.removed);
  });

  test("a later drain does not revive a cancelled removal", () => {
    const { run, settle, copyTo } = cluster();
    for (const command of [removeNode(4), activate]) run(command);
    run({ case: "drainNode", value: { nodeId: 4, reason: "" } });
    copyTo(2);
    expect(settle(4)).toEqual(["drained", "active"]);
  });

  test("a node that is marked as failed meanwhile is removed after the repair", () => {
    const { run, settle, copyTo } = cluster();
    run(removeNode(4));
    run({ case: "failNode", value: { nodeId: 4, reason: "", isForced: false } });
    expect(settle()).toEqual(["failed", "active"]);
    copyTo(2);
    expect(settle()).toEqual(["removed", "active"]);
  });

  test("a machine is removed when all its nodes are drained", () => {
    const { run, settle, copyTo, roles } = cluster();
    run(removeMachine);
    copyTo(2, 3);
    expect(settle(4)).toEqual(["drained", "draining"]);
    expect(settle(5)).toEqual(["removed", "removed"]);
    expect(roles()).toHaveLength(1);
  });

  test("a machine that is being removed does not count as the other gateway, and says when it has to stay", () => {
    const { world, run } = cluster();
    run(removeMachine);
    expect(run({ case: "setRoles", value: { machineId: 1, gateway: false } })).toContain("has the gateway role");
    expect(explainWaitingRemoval(world.tables, 4)).toBeUndefined();
    world.fold({ kind: "nodeDown", nodeId: 1, reason: "", drillId: 0 });
    expect(explainWaitingRemoval(world.tables, 4)).toContain("No online machine other than attic");
  });

  test("cancelling the removal of a machine returns all its nodes to service", () => {
    const { run, settle } = cluster();
    for (const command of [removeMachine, activate]) run(command);
    expect(settle()).toEqual(["active", "active"]);
  });

  test("a removal that could not finish is refused", () => {
    const { world, run } = cluster();
    const down = (nodeId: number) => world.fold({ kind: "nodeDown", nodeId, reason: "", drillId: 0 });
    down(2);
    expect(run(removeMachine)).toContain("only 2 other nodes are online and active (node-1, node-3)");
    for (const nodeId of [1, 4, 5]) down(nodeId);
    expect(run(removeNode(4))).toContain("Bring node-4 back online.");
  });
});

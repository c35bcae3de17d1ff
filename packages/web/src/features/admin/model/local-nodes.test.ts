import { expect, test } from "vitest";
import { idleProcesses, localNodeFromWire } from "./local-nodes.ts";

const nodes = [
  { nodeId: 1, name: "node-1" },
  { nodeId: 2, name: "node-2" },
  { nodeId: 5, name: "node-3" },
];

test.each([
  ["stopped, in the cluster", { name: "node-2", state: "stopped", nodeId: 2 }, "node-2 stopped"],
  ["stopped, under another node's name", { name: "node-5", state: "stopped", nodeId: 5 }, "node-3 stopped"],
  ["stopped before it joined", { name: "node-6", state: "stopped", nodeId: 0 }, "node-6 stopped"],
  ["stopped and removed", { name: "node-3", state: "stopped", nodeId: 3 }, undefined],
  ["running and removed", { name: "node-3", state: "running", nodeId: 3 }, "node-3 removed"],
  ["the newest, and removed", { name: "node-6", state: "running", nodeId: 6 }, "node-6 removed"],
  ["running and just joined", { name: "node-7", state: "running", nodeId: 7 }, undefined],
  ["running and about to join", { name: "node-7", state: "running", nodeId: 0 }, undefined],
  ["running", { name: "node-1", state: "running", nodeId: 1 }, undefined],
])("a local node that is %s", (_what, process, said) => {
  const [idle] = idleProcesses([localNodeFromWire(process)], nodes, 6);
  expect(idle === undefined ? undefined : `${idle.nodeName} ${idle.kind}`).toBe(said);
});

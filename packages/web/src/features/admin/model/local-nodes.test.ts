import { expect, test } from "vitest";
import { localNodeFromWire, stoppedProcesses } from "./local-nodes.ts";

const nodes = [
  { nodeId: 1, name: "node-1" },
  { nodeId: 2, name: "node-2" },
  { nodeId: 5, name: "node-3" },
];

test.each([
  ["stopped, in the cluster", { name: "node-2", state: "stopped", nodeId: 2 }, "node-2"],
  ["stopped, under another node's name", { name: "node-5", state: "stopped", nodeId: 5 }, "node-3"],
  ["stopped before it joined", { name: "node-6", state: "stopped", nodeId: 0 }, "node-6"],
  ["stopped and removed", { name: "node-3", state: "stopped", nodeId: 3 }, undefined],
  ["running", { name: "node-1", state: "running", nodeId: 1 }, undefined],
])("a local node that is %s", (_what, process, said) => {
  expect(stoppedProcesses([localNodeFromWire(process)], nodes)[0]?.nodeName).toBe(said);
});

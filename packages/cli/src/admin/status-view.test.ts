import { create } from "@bufbuild/protobuf";
import { GetClusterStatusResponseSchema } from "@holdfast/proto/master/v1/status";
import { Intent, Liveness } from "@holdfast/proto/model/v1/model";
import { expect, it } from "vitest";
import { mastersTable, nodesTable } from "./status-view.ts";

it("shows the term and the log of a master that does not answer as unknown, not as zero", () => {
  const masters = [
    { name: "master-1", role: "leader", term: 9n, appliedIndex: 213n, firstLogIndex: 1n },
    { name: "master-2", role: "unreachable" },
  ];
  const table = mastersTable(create(GetClusterStatusResponseSchema, { masters }));
  expect(table).toMatch(/leader +9 +213 +1/);
  expect(table).toMatch(/unreachable +\? +\? +\?/);
});

it.each([
  [Liveness.LIVE, Intent.ACTIVE, "online"],
  [Liveness.SUSPECT, Intent.ACTIVE, "not responding"],
  [Liveness.DEAD, Intent.DRAINING, "offline, draining"],
  [Liveness.LIVE, Intent.FAILED, "marked as failed"],
])("shows a node with liveness %i and intent %i as %j", (liveness, intent, state) => {
  const nodes = [{ name: "node-1", nodeId: 1, liveness, intent }];
  const [, row = ""] = nodesTable(create(GetClusterStatusResponseSchema, { nodes })).split("\n");
  expect(row.split(/ {2,}/).slice(0, 4)).toEqual(["node-1", "1", state, "0"]);
});

import { create } from "@bufbuild/protobuf";
import { GetClusterStatusResponseSchema } from "@holdfast/proto/master/v1/status";
import { expect, it } from "vitest";
import { mastersTable } from "./status-view.ts";

it("shows the term and the log of a master that does not answer as unknown, not as zero", () => {
  const masters = [
    { name: "master-1", role: "leader", term: 9n, appliedIndex: 213n, firstLogIndex: 1n },
    { name: "master-2", role: "unreachable" },
  ];
  const table = mastersTable(create(GetClusterStatusResponseSchema, { masters }));
  expect(table).toMatch(/leader +9 +213 +1/);
  expect(table).toMatch(/unreachable +\? +\? +\?/);
});

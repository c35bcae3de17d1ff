import { create } from "@bufbuild/protobuf";
import { MasterSchema, NodeSchema, type Master, type Node } from "@holdfast/proto/model/v1/model";
import { expect, test } from "vitest";
import { warningsOf } from "./cluster-warnings.ts";

/** Masters on these disks. An empty name means that the master does not answer. */
const mastersOn = (...disks: readonly string[]): readonly Master[] =>
  disks.map((fileSystemId, at) =>
    create(MasterSchema, {
      name: `master-${at + 1}`,
      fileSystemId,
      role: fileSystemId === "" ? "unreachable" : "follower",
    }),
  );

/** Nodes with replicas, by disk group. */
const nodesOn = (...groups: readonly number[]): readonly Node[] =>
  groups.map((diskGroup) => create(NodeSchema, { diskGroup, chunkCount: 1n }));

test("there are no warnings if the cluster uses several disks and all masters respond", () => {
  expect(warningsOf(mastersOn("a", "b", "b"), nodesOn(1, 1, 2))).toEqual([]);
});

test("lists the unreachable masters, and warns if the cluster cannot survive another failure", () => {
  const [three = ""] = warningsOf(mastersOn("a", "", "b"), []);
  expect(three).toContain("master-2 cannot be reached. If another master fails,");
  expect(warningsOf(mastersOn("a", "", "b", "c", "d"), [])).toEqual(["master-2 cannot be reached."]);
});

test("warns if all masters share a disk, even if the replicas are on several disks", () => {
  expect(warningsOf(mastersOn("a", "a", "a"), nodesOn(1, 2))).toEqual([
    expect.stringContaining("all files become unavailable"),
  ]);
  expect(warningsOf(mastersOn("a", "b", "c"), nodesOn(1, 1))).toEqual(["All replicas are on one disk."]);
  expect(warningsOf(mastersOn("a", "b", "c"), nodesOn(0, 0))).toEqual([]);
});

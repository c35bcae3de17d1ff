import { create } from "@bufbuild/protobuf";
import { unknownArchivedVersionId } from "@holdfast/base";
import { listChunkHolds } from "@holdfast/domain/cluster";
import { DomainWorld } from "@holdfast/domain/testing/domain-world";
import { MachineSchema } from "@holdfast/proto/machines/v1/machines";
import { expect, test } from "vitest";
import { checkOutbound } from "./outbound-problems.ts";

test("after a restore from a machine that was behind, the newer files are reported and no chunk is freed", () => {
  const world = new DomainWorld();
  world.fold([
    { kind: "clusterRecovered", idFloor: 1000, grantedChunkIds: [], knownVersionId: 19 },
    { kind: "accessSuspended", reason: "unverified", exemptUserId: 0 },
    { kind: "markedAsCopy" },
    { kind: "accessResumed" },
  ]);
  const problemsWith = (earlierLabelsVersionId: bigint) => {
    const machine = create(MachineSchema, { name: "attic", condition: { earlierLabelsVersionId } });
    return [...checkOutbound(world.tables, [machine])].map(({ kind }) => kind);
  };
  expect(problemsWith(19n)).toEqual(["copy_unconfirmed"]);
  expect(problemsWith(BigInt(unknownArchivedVersionId))).toEqual(["copy_unconfirmed"]);
  expect(problemsWith(25n)).toEqual(["restore_incomplete", "copy_unconfirmed"]);
  expect(listChunkHolds(world.tables)).toHaveLength(1);
  world.fold([{ kind: "originalConfirmed" }]);
  expect([problemsWith(25n), listChunkHolds(world.tables)]).toEqual([[], []]);
});

test("a data folder that was only moved frees chunks as usual", () => {
  const world = new DomainWorld();
  world.fold([{ kind: "markedAsCopy" }]);
  expect(listChunkHolds(world.tables)).toEqual([]);
});

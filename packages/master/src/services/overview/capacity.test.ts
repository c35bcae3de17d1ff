import { create } from "@bufbuild/protobuf";
import type { TableReader } from "@holdfast/domain/store";
import { DomainWorld } from "@holdfast/domain/testing/domain-world";
import { GetClusterStatusResponseSchema } from "@holdfast/proto/master/v1/status";
import { Intent, Liveness } from "@holdfast/proto/model/v1/model";
import { expect, it } from "vitest";
import { describeCapacity, readStoredBytes } from "./capacity.ts";

/** A live node with 100 bytes of replicas on a disk of its own with 1,000 bytes. */
function node(nodeId: number, fields: object = {}, disk: object = {}) {
  return {
    nodeId,
    ip: `10.0.0.${nodeId}`,
    liveness: Liveness.LIVE,
    intent: Intent.ACTIVE,
    capacityBytes: 700n,
    freeBytes: 600n,
    disks: [{ fileSystemId: `disk-${nodeId}`, sizeBytes: 1000n, usedBytes: 100n, freeBytes: 600n, ...disk }],
    ...fields,
  };
}

const dead = { liveness: Liveness.DEAD, isSilent: true };

function capacityOf(nodes: ReturnType<typeof node>[], status: object = {}, stored: object = {}) {
  return describeCapacity({
    status: create(GetClusterStatusResponseSchema, { replication: 3, writeCopiesMin: 2, nodes, ...status }),
    machines: [],
    sets: [{ nodeIds: [1, 2, 3], heldCount: 1, heldBytes: 100 }],
    stored: { fileBytes: 60, trashBytes: 30, uploadBytes: 10, trashedFileCount: 0, ...stored },
  });
}

it("splits the disks into files, additional replicas, trash, uploads, other data and free space", () => {
  expect(capacityOf([node(1), node(2), node(3, {}, { waitingBytes: 5n })])).toMatchObject({
    diskCount: 3,
    sizeBytes: 3000n,
    fileBytes: 60n,
    replicaBytes: 120n,
    trashBytes: 90n,
    uploadBytes: 30n,
    deletedBytes: 5n,
    otherBytes: 895n,
    freeBytes: 1800n,
    roomBytes: 600n,
  });
});

it("counts chunks that a current file shares with a trashed copy as files", () => {
  const stored = { fileBytes: 100, trashBytes: 100, uploadBytes: 0 };
  expect(capacityOf([node(1), node(2), node(3)], {}, stored)).toMatchObject({ fileBytes: 100n, trashBytes: 0n });
});

it("counts a shared disk once, even if one of its nodes is offline and has never reported to the leader", () => {
  const onShared = (id: number, fields = {}) => node(id, { ip: "10.0.0.1", ...fields }, { fileSystemId: "one" });
  const whole = { diskCount: 1, sizeBytes: 1000n, freeBytes: 600n, silentBytes: 0n };
  expect(capacityOf([onShared(1), onShared(2), onShared(3)])).toMatchObject(whole);
  expect(capacityOf([onShared(1), onShared(2), onShared(3, dead)])).toMatchObject(whole);
  expect(capacityOf([onShared(1), onShared(2), onShared(3, { ...dead, disks: [] })])).toMatchObject(whole);
});

it("counts no silent bytes for a dead container whose disk the others report", () => {
  const container = (id: number, fields = {}) => node(id, fields, { fileSystemId: "one" });
  expect(capacityOf([container(1), container(2), container(3, dead)]).silentBytes).toBe(0n);
});

it("leaves a drained node's part of a shared disk to the others", () => {
  const onShared = (id: number, fields = {}) => node(id, { freeBytes: 150n, ...fields }, { fileSystemId: "one" });
  const nodes = [onShared(1), onShared(2), onShared(3), onShared(4, { intent: Intent.DRAINED })];
  expect(capacityOf(nodes)).toMatchObject({ freeBytes: 600n, roomBytes: 200n });
});

it("adds no free space for a dead machine", () => {
  expect(capacityOf([node(1), node(2), node(3, dead)])).toMatchObject({
    sizeBytes: 2000n,
    freeBytes: 1200n,
    silentBytes: 700n,
    fileBytes: 60n,
    replicaBytes: 60n,
  });
});

it("reports no free space while a new leader waits for a node", () => {
  const waitedFor = node(3, { liveness: Liveness.UNSPECIFIED, isSilent: true });
  expect(capacityOf([node(1), node(2), waitedFor]).roomBytes).toBeUndefined();
});

it("finds the zone that fills first, with what repair will put there", () => {
  const zoned = (third: object, itsDisk = {}) => [
    node(1, { zone: "house" }),
    node(2, { zone: "shed" }),
    node(3, { zone: "office", ...third }, itsDisk),
    node(4, { zone: "office" }, { freeBytes: 300n }),
  ];
  expect(capacityOf(zoned({}, { freeBytes: 50n }))).toMatchObject({ zoneRoomBytes: 350n, firstFullZone: "office" });
  expect(capacityOf(zoned(dead), { chunks: { under: 1n } }).zoneRoomBytes).toBe(200n);
});

it("reads a few rows for each account, even after a recovery has made the ids huge", () => {
  const world = new DomainWorld();
  const { userId, rootId } = world.user();
  world.file(userId, rootId, "a", new Uint8Array(7));
  world.fold([{ kind: "clusterRecovered", idFloor: 1_000_000, grantedChunkIds: [] }]);
  let readCount = 0;
  const counted: TableReader = { ...world.tables, get: (table, key) => (readCount++, world.tables.get(table, key)) };
  expect([readStoredBytes(counted).fileBytes, readCount < 20]).toEqual([7, true]);
});

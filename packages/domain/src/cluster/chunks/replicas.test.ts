import { must } from "@holdfast/base";
import { describe, expect, test } from "vitest";
import type { DomainEvent } from "../../kernel/events.ts";
import { decideDropDamaged } from "./decide-damaged.ts";
import { decideTrimExtra, decideTrimGarbage } from "./decide-trims.ts";
import { decideReleaseChunks, decideReportBadReplica, grantLifetimeMs } from "./decide.ts";
import {
  chunkTable,
  copySetTable,
  garbageTable,
  grantedTable,
  grantExpiryTable,
  nodeBucketTable,
  trimTable,
} from "./tables.ts";
import { ChunkWorld, nodeCount, digest } from "./testing/chunk-world.ts";

describe("garbage", () => {
  test("a purged chunk gets trim commands on all nodes, and its row is removed after the last was carried out", () => {
    const world = new ChunkWorld();
    const chunkId = world.store(2);
    world.release([chunkId], "purged");
    const trims = decideTrimGarbage(world.tables, [chunkId], world.context);
    expect(trims.map((trim) => trim.kind === "trimOrdered" && [trim.reason, trim.term])).toEqual([
      ["purged", 4],
      ["purged", 4],
      ["purged", 4],
    ]);
    world.fold(...trims);
    expect(decideTrimGarbage(world.tables, [chunkId], world.context)).toEqual([]);
    expect(world.confirmed(chunkId)).toEqual([]);
    for (let nodeId = 1; nodeId <= nodeCount; nodeId++) world.report(nodeId, { trimmed: [world.replica(chunkId)] });
    for (const table of [chunkTable, garbageTable, trimTable, copySetTable, nodeBucketTable, grantedTable]) {
      expect(world.memory.rows(table as typeof chunkTable), table.name).toEqual([]);
    }
  });

  test("a replica with a trim command does not count again when its node comes back", () => {
    const world = new ChunkWorld();
    const chunkId = world.store();
    world.release([chunkId], "purged");
    world.fold(...decideTrimGarbage(world.tables, [chunkId], world.context));
    for (const nodeId of [1, 2, 3, 4, 5]) {
      if (world.tables.get(trimTable, [nodeId, chunkId]) === undefined) continue;
      expect(world.report(nodeId, { added: [world.replica(chunkId)], listed: [world.replica(chunkId)] })).toEqual([]);
    }
  });

  test("a late replica of a deleted chunk is trimmed on that node only; replicas with unknown ids stay", () => {
    const world = new ChunkWorld();
    const chunkId = world.store();
    world.release([chunkId], "purged");
    world.fold(...decideTrimGarbage(world.tables, [chunkId], world.context));
    for (const nodeId of [1, 2, 3, 4, 5]) world.report(nodeId, { trimmed: [world.replica(chunkId)] });
    expect(world.tables.get(chunkTable, [chunkId])).toBeUndefined();
    const late = world.replica(chunkId);
    const trim = { kind: "trimOrdered", chunkId, nodeId: 2, term: world.context.term, reason: "left-over" };
    expect(world.report(2, { added: [late], listed: [late] })).toMatchObject([trim]);
    expect(world.report(2, { listed: [late] })).toEqual([]);
    expect(world.report(2, { trimmed: [late] })).toMatchObject([{ kind: "replicaTrimmed", chunkId, nodeId: 2 }]);
    expect(world.memory.count(trimTable)).toBe(0);
    const [granted] = world.grant(1);
    const waiting = world.replica(granted?.chunkId ?? 0);
    const foreign = world.replica(1_000_000);
    expect(world.report(2, { added: [waiting, foreign], listed: [waiting, foreign] })).toEqual([]);
  });

  test("after a recovery, chunks that the lost masters may have committed stay, and their ids are not given again", () => {
    const world = new ChunkWorld();
    const grantedChunkIds = world.grant(2).map(({ chunkId }) => chunkId);
    world.fold({ kind: "clusterRecovered", idFloor: 1000, grantedChunkIds });
    expect(world.grant(1)).toMatchObject([{ chunkId: 1001 }]);
    const listed = [...grantedChunkIds, 500].map((chunkId) => world.replica(chunkId));
    expect(world.report(2, { listed })).toEqual([]);
    expect(decideTrimGarbage(world.tables, grantedChunkIds, { ...world.context, atMs: Infinity })).toEqual([]);
  });

  test("after a recovery, only nodes whose inventory has matched justify the removal of a replica", () => {
    const world = new ChunkWorld();
    const chunkId = world.store();
    for (const nodeId of [1, 2, 3, 4, 5]) world.report(nodeId, { added: [world.replica(chunkId)] });
    world.fold({ kind: "clusterRecovered", idFloor: 1000, grantedChunkIds: [] });
    expect(decideTrimExtra(world.tables, [{ chunkId, nodeId: 1 }], world.context)).toEqual([]);
    const nodes = new Map([...world.context.nodes].map(([nodeId, node]) => [nodeId, { ...node, isCompared: true }]));
    expect(decideTrimExtra(world.tables, [{ chunkId, nodeId: 1 }], { ...world.context, nodes })).toHaveLength(1);
  });

  test("granted chunks that were never committed are trimmed everywhere after they expired", () => {
    const world = new ChunkWorld();
    const [used, unused] = world.grant(2);
    world.fold({
      kind: "chunkPlaced",
      chunkId: used?.chunkId ?? 0,
      generation: 1,
      lengthBytes: 1,
      digest,
      nodeIds: [1, 2, 3],
      confirmedNodeIds: [1, 2],
    });
    world.hold([used?.chunkId ?? 0], { entryId: 1 });
    const ids = [used?.chunkId ?? 0, unused?.chunkId ?? 0];
    expect(decideTrimGarbage(world.tables, ids, world.context)).toEqual([]);
    world.atMs += grantLifetimeMs;
    const trims = decideTrimGarbage(world.tables, ids, world.context);
    expect(trims.map((trim) => trim.kind === "trimOrdered" && `${trim.chunkId} ${trim.reason}`)).toEqual(
      Array(3).fill(`${unused?.chunkId} grant-expired`),
    );
    world.fold(...trims);
    expect(world.memory.count(grantExpiryTable)).toBe(0);
    expect(world.memory.count(trimTable)).toBe(3);
  });

  test("released chunks are trimmed at once, unless they were committed", () => {
    const world = new ChunkWorld();
    const [unused] = world.grant(1);
    const chunkIds = [world.store(), unused?.chunkId ?? 0, 1_000_000];
    const released = decideReleaseChunks(world.tables, { kind: "releaseChunks", chunkIds }, world.context);
    const trim = { kind: "trimOrdered", chunkId: unused?.chunkId, reason: "grant-released" };
    expect(released).toMatchObject({ ok: true, value: { events: [trim, trim, trim] } });
    if (released.ok) world.fold(...released.value.events);
    expect(decideReleaseChunks(world.tables, { kind: "releaseChunks", chunkIds }, world.context)).toMatchObject({
      value: { events: [] },
    });
  });

  test("the end of an upload does not release chunks that belong to a file version", () => {
    const world = new ChunkWorld();
    const chunkId = world.store();
    world.release([chunkId], "uploadEnded");
    expect(world.memory.count(garbageTable)).toBe(0);
    world.release([chunkId], "purged");
    expect(world.memory.count(garbageTable)).toBe(1);
    world.hold([chunkId], { uploadId: "u" });
    expect(world.memory.count(garbageTable)).toBe(0);
  });

  test("a surplus replica is removed only if the wanted number of others is on nodes that are up", () => {
    const world = new ChunkWorld();
    const chunkId = world.store();
    const spare = must(
      [1, 2, 3, 4, 5].find((nodeId) => !world.confirmed(chunkId).includes(nodeId)),
      "five nodes, three replicas",
    );
    expect(
      decideTrimExtra(world.tables, [{ chunkId, nodeId: world.confirmed(chunkId)[0] ?? 0 }], world.context),
    ).toEqual([]);
    const others = world.confirmed(chunkId);
    world.report(spare, { added: [world.replica(chunkId)] });
    expect(decideTrimExtra(world.tables, [{ chunkId, nodeId: spare }], world.context)).toMatchObject([
      { kind: "trimOrdered", reason: "extra", confirmedNodeIds: others, term: 4 },
    ]);
    world.fold({ kind: "nodeDown", nodeId: others[0] ?? 0, reason: "test", drillId: 0 });
    expect(decideTrimExtra(world.tables, [{ chunkId, nodeId: spare }], world.context)).toEqual([]);
  });
});

describe("reports", () => {
  test("a repeated report causes no events; unknown chunks and wrong lengths are ignored", () => {
    const world = new ChunkWorld();
    const chunkId = world.store(2);
    const third = must(
      world.memory.rows(chunkTable)[0]?.placedNodeIds.find((nodeId) => !world.confirmed(chunkId).includes(nodeId)),
      "three places, two replicas",
    );
    expect(world.report(third, { added: [{ ...world.replica(chunkId), lengthBytes: 1 }, world.replica(500)] })).toEqual(
      [],
    );
    expect(world.report(third, { added: [world.replica(chunkId)] })).toEqual([
      { kind: "replicaConfirmed", chunkIds: [chunkId], nodeId: third },
    ]);
    expect(world.report(third, { added: [world.replica(chunkId)], trimmed: [world.replica(chunkId)] })).toEqual([]);
  });

  test("a damaged replica counts again only after it was rewritten, not because it is listed", () => {
    const world = new ChunkWorld();
    const chunkId = world.store();
    const nodeId = must(world.confirmed(chunkId)[0], "a stored chunk has replicas");
    world.report(nodeId, { corrupt: [world.replica(chunkId)] });
    expect(world.health()).toMatchObject({ under: 1, corrupt: 1 });
    expect(world.report(nodeId, { listed: [world.replica(chunkId)], corrupt: [world.replica(chunkId)] })).toEqual([]);
    world.report(nodeId, { added: [world.replica(chunkId)] });
    expect(world.health()).toMatchObject({ healthy: 1, corrupt: 0 });
  });

  test("a reader's report does not remove the last readable replica", () => {
    const world = new ChunkWorld();
    const chunkId = world.store(2);
    const [first = 0, second = 0] = world.confirmed(chunkId);
    const report = (nodeId: number): readonly DomainEvent[] => {
      const decided = decideReportBadReplica(world.tables, {
        kind: "reportBadReplica",
        chunkId,
        nodeId,
        reason: "corrupt",
      });
      return decided.ok ? decided.value.events : [];
    };
    expect(report(first)).toEqual([
      { kind: "replicaLost", chunkIds: [chunkId], nodeId: first, reason: "corrupt", drillId: 0 },
    ]);
    world.fold({ kind: "nodeDown", nodeId: second, reason: "test", drillId: 0 });
    expect(report(first)).toEqual([]);
    world.fold({ kind: "nodeUp", nodeId: second });
    world.fold(...report(first));
    expect(report(second)).toEqual([]);
  });
});

describe("a damaged replica of a chunk with enough other replicas", () => {
  test("is removed, and the chunk does not count as damaged any more", () => {
    const world = new ChunkWorld();
    const chunkId = world.store();
    world.hold([chunkId], { entryId: 1 });
    const [damagedId = 0, ...others] = world.confirmed(chunkId);
    world.report(damagedId, { corrupt: [world.replica(chunkId)] });
    expect(decideDropDamaged(world.tables, [chunkId], world.context), "two replicas are too few").toEqual([]);
    const spareId = must(
      [1, 2, 3, 4, 5].find((nodeId) => nodeId !== damagedId && !others.includes(nodeId)),
      "a node without a replica",
    );
    world.fold({ kind: "replicaPlaced", chunkIds: [chunkId], nodeId: spareId, reason: "balance" });
    expect(decideDropDamaged(world.tables, [chunkId], world.context), "an expected replica proves nothing").toEqual([]);
    world.report(spareId, { added: [world.replica(chunkId)] });
    expect(world.health()).toMatchObject({ healthy: 1, corrupt: 1 });
    const trims = decideDropDamaged(world.tables, [chunkId, 999], world.context);
    const evidence = [...others, spareId].sort((left, right) => left - right);
    expect(trims).toMatchObject([{ nodeId: damagedId, reason: "damaged", confirmedNodeIds: evidence }]);
    world.fold(...trims);
    expect(decideDropDamaged(world.tables, [chunkId], world.context), "once").toEqual([]);
    world.report(damagedId, { trimmed: [world.replica(chunkId)] });
    expect(world.health()).toMatchObject({ healthy: 1, corrupt: 0 });
    expect(world.tables.get(chunkTable, [chunkId])?.placedNodeIds).not.toContain(damagedId);
  });
});

import { dayMs, must } from "@holdfast/base";
import { DrillKind } from "@holdfast/proto/fleet/v1/fleet";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { DomainEvent } from "../../kernel/events.ts";
import { readCounter } from "../../kernel/state.ts";
import { chunkAvailability } from "../chunks/availability.ts";
import { copySetKey, copySetOf } from "../chunks/copy-set.ts";
import { decideDropDamaged } from "../chunks/decide-damaged.ts";
import { decideBeginMoves } from "../chunks/decide-moves.ts";
import { decideTrimExtra, decideTrimGarbage } from "../chunks/decide-trims.ts";
import { failuresLeft } from "../chunks/protection.ts";
import {
  chunkTable,
  copySetChunkTable,
  copySetTable,
  garbageTable,
  isFileData,
  isHeld,
  moveTable,
  stripeTable,
} from "../chunks/tables.ts";
import { ChunkWorld, chunkSizeBytes, nodeCount, digest } from "../chunks/testing/chunk-world.ts";
import { decideStartDrill } from "../nodes/decide-drills.ts";
import { decideDrain, decideFail } from "../nodes/decide-intents.ts";
import { countLosses } from "../nodes/losses.ts";
import { decideFinishDissolving, decideGrantParity, decideSealStripe, decideStartDissolving } from "./decide.ts";
import { skipsTrash } from "./skips-trash.ts";
import { convertImmediately } from "./storage-class.ts";
import { dissolvingTable, dueStripeTable } from "./tables.ts";

const lengthBytes = chunkSizeBytes;

class StripeWorld extends ChunkWorld {
  constructor(storageClass = "parity-1", hasMachines = true) {
    super({ hasMachines });
    this.fold({ kind: "storageClassChanged", storageClass });
  }

  override replica(chunkId: number) {
    return { chunkId, generation: 1, lengthBytes };
  }

  storeOn(nodeIds: readonly number[]): number {
    const { chunkId } = must(this.grant(1)[0], "a grant of one chunk has one");
    this.fold({ kind: "chunkPlaced", ...this.replica(chunkId), digest, nodeIds, confirmedNodeIds: nodeIds });
    this.hold([chunkId], { entryId: 10 + chunkId });
    return chunkId;
  }

  /** Stores data chunks and grants their parity. Each data chunk also has a replica on the nodes of the parity. */
  prepare(dataNodeIds = [1, 2], parityNodeIds = [3]) {
    const data = dataNodeIds.map((nodeId) => ({ chunkId: this.storeOn([nodeId, ...parityNodeIds]), nodeId }));
    const firstId = readCounter(this.tables, "id:chunk") + 1;
    this.fold(decideGrantParity(this.tables, parityNodeIds, this.atMs));
    const parity = parityNodeIds.map((nodeId, at) => ({
      chunkId: firstId + at,
      nodeId,
      lengthBytes,
      digest,
      crc32: 0,
    }));
    return { data, parity };
  }

  /** Seals a stripe. The chunks of the first stripe have the ids from 1, with the data chunks first. */
  seal(...nodeIds: Parameters<StripeWorld["prepare"]>): void {
    this.fold(...decideSealStripe(this.tables, this.prepare(...nodeIds), this.context));
  }

  chunks() {
    return Array.from({ length: readCounter(this.tables, "id:chunk") }, (_, at) => at + 1).flatMap((chunkId) => {
      const row = this.tables.get(chunkTable, [chunkId]);
      return row === undefined ? [] : [{ chunkId, row, set: copySetOf(this.tables, chunkId, row) }];
    });
  }

  down(nodeId: number): void {
    this.fold({ kind: "nodeDown", nodeId, reason: "test", drillId: 0 });
  }
}

describe("sealing", () => {
  test("leaves one replica of each member, and names all members as evidence", () => {
    const world = new StripeWorld();
    const events = decideSealStripe(world.tables, world.prepare(), world.context);
    const trim = { kind: "trimOrdered", nodeId: 3, reason: "striped", confirmedNodeIds: [1, 2, 3] };
    expect(events).toMatchObject([{ kind: "chunkPlaced" }, { kind: "stripeSealed" }, trim, trim]);
    world.fold(...events);
    expect([1, 2, 3].map((chunkId) => world.confirmed(chunkId))).toEqual([[1], [2], [3]]);
  });

  test.each<[string, (world: StripeWorld) => unknown]>([
    ["a node is down", (world) => world.down(3)],
    ["a node is drained", (world) => world.fold({ kind: "nodeDraining", nodeId: 1, reason: "", copiesTotal: 1 })],
    ["a kept replica is damaged", (world) => world.report(1, { corrupt: [world.replica(1)] })],
    ["a file was deleted", (world) => world.release([2], "purged")],
    ["a chunk is being moved", (world) => world.fold(...decideBeginMoves(world.tables, [{ chunkId: 1, nodeId: 4 }]))],
    ["the class has changed", (world) => world.fold({ kind: "storageClassChanged", storageClass: "parity-2" })],
    ["the grant has expired", (world) => (world.atMs += dayMs)],
    ["the conversion is paused", (world) => world.fold({ ...convertImmediately(world.tables, 0), isPaused: true })],
  ])("is refused if %s in the meantime", (_, change) => {
    const world = new StripeWorld();
    const stripe = world.prepare();
    change(world);
    expect(decideSealStripe(world.tables, stripe, world.context)).toEqual([]);
  });

  test("ends a move whose replica has arrived, because its source may never be trimmed", () => {
    const world = new StripeWorld();
    const stripe = world.prepare();
    world.fold(...decideBeginMoves(world.tables, [{ chunkId: 1, nodeId: 4 }]));
    world.report(4, { added: [world.replica(1)] });
    world.fold(...decideSealStripe(world.tables, stripe, world.context));
    expect([world.confirmed(1), world.memory.count(moveTable)]).toEqual([[1], 0]);
  });

  test("is refused if the nodes share a machine", () => {
    const world = new StripeWorld("parity-1", false);
    expect(decideSealStripe(world.tables, world.prepare(), world.context)).toEqual([]);
  });
});

test("a stripe is due 30 days after a deletion, immediately when half is deleted, and removed with its last file", () => {
  const world = new StripeWorld("parity-2");
  world.seal([1, 2, 3], [4, 5]);
  const dueAtMs = () => world.tables.get(stripeTable, [4])?.dueAtMs;
  world.release([1], "purged");
  expect([dueAtMs(), world.memory.count(garbageTable)]).toEqual([world.atMs + 30 * dayMs, 0]);
  world.release([2], "purged");
  expect([dueAtMs(), world.memory.count(dueStripeTable)]).toEqual([world.atMs, 1]);
  world.release([3], "purged");
  expect([world.memory.count(stripeTable), world.memory.count(dueStripeTable)]).toEqual([0, 0]);
  expect(world.memory.rows(garbageTable).map(({ reason }) => reason)).toEqual(Array(5).fill("purged"));
});

test.each([
  ["damaged", "damaged", "offline", "away"],
  ["damaged", "offline", "damaged", "away"],
  ["missing", "damaged", "offline", "away"],
  ["damaged", "missing", "offline", "away"],
  ["missing", "missing", "offline", "lost"],
  ["damaged", "damaged", "intact", "lost"],
])("a %s chunk, whose partner is %s and whose parity is %s, counts as %s", (own, partner, parity, expected) => {
  const world = new StripeWorld();
  world.seal();
  world.report(3, { trimmed: [world.replica(1), world.replica(2)] });
  for (const [position, state] of [own, partner, parity].entries()) {
    // Each member has the same id as its node.
    const id = position + 1;
    if (state === "offline") world.down(id);
    if (state === "damaged") world.report(id, { corrupt: [world.replica(id)] });
    if (state === "missing") world.report(id, { missingChunkIds: [id] });
  }
  expect(chunkAvailability(world.tables, 1, must(world.chunks()[0], "it is stored").row)).toBe(expected);
});

test("a stripe is dissolved only when its chunks have their replicas on different, reliable machines", () => {
  const world = new StripeWorld();
  world.seal();
  const finish = () => decideFinishDissolving(world.tables, [3], world.context);
  world.fold(...decideStartDissolving(world.tables, [3], "class"));
  world.report(4, { added: [world.replica(1)] });
  expect(finish()).toEqual([]);
  world.report(5, { added: [world.replica(2)] });
  world.down(5);
  expect(finish()).toEqual([]);
  world.report(4, { added: [world.replica(2)] });
  world.fold(...finish());
  world.fold(...decideTrimGarbage(world.tables, [1, 2, 3], world.context));
  expect([world.memory.count(dissolvingTable), skipsTrash(world.tables, 3, 3)]).toEqual([0, true]);
});

test("replicas skip the trash only if an immediate conversion covers them and their files still exist", () => {
  const skips = (change: (world: StripeWorld) => unknown): boolean => {
    const world = new StripeWorld();
    const stripe = world.prepare();
    change(world);
    world.fold(...decideSealStripe(world.tables, stripe, world.context));
    world.release([2], "purged");
    expect(skipsTrash(world.tables, 3, 2)).toBe(false);
    return skipsTrash(world.tables, 3, 1);
  };
  const ask = (world: StripeWorld, change = {}) =>
    world.fold({ ...convertImmediately(world.tables, world.atMs), ...change });
  expect(skips(ask)).toBe(true);
  expect(skips(() => undefined)).toBe(false);
  expect(skips((world) => ask(world, { immediateThroughChunkId: 0 }))).toBe(false);
});

test.each<[string, (world: StripeWorld) => unknown]>([
  ["its chunk has become unreadable", (world) => [1, 2].map((nodeId) => world.down(nodeId))],
  ["the masters were restored", (world) => world.fold({ kind: "clusterRecovered", idFloor: 100, grantedChunkIds: [] })],
])("a replica whose trim is still pending goes to the trash if %s", (_, change) => {
  const world = new StripeWorld();
  const stripe = world.prepare();
  world.fold(convertImmediately(world.tables, world.atMs), ...decideSealStripe(world.tables, stripe, world.context));
  expect(skipsTrash(world.tables, 3, 1)).toBe(true);
  change(world);
  expect(skipsTrash(world.tables, 3, 1)).toBe(false);
});

test("one batch of trims does not leave two members of a stripe on the same machine", () => {
  const world = new StripeWorld();
  world.seal();
  // Both members were rebuilt on node 4 during successive outages, and their own nodes have returned.
  world.report(4, { added: [world.replica(1), world.replica(2)] });
  const replicas = [1, 2].map((id) => ({ chunkId: id, nodeId: id }));
  world.fold(...decideTrimExtra(world.tables, replicas, world.context));
  expect([world.confirmed(1), world.confirmed(2)]).toEqual([[4], [2, 4]]);
});

describe("commands for nodes", () => {
  test("count a member as lost only if it could not be decoded", () => {
    const world = new StripeWorld();
    world.seal();
    expect(countLosses(world.tables, 1, () => true)).toMatchObject({ shortCount: 1, lastReplicasCount: 0 });
    world.down(2);
    for (const nodeId of [1, 3])
      expect(decideFail(world.tables, { nodeId, reason: "", isForced: false })).toMatchObject({
        error: { message: expect.stringMatching(/neither read nor decoded: their stripes also depend on node-2/) },
      });
  });

  test("do not hold a rebuilt member against its old node while the stripe waits for a stronger class", () => {
    const world = new StripeWorld();
    world.seal();
    world.report(4, { added: [world.replica(1)] });
    world.fold({ kind: "storageClassChanged", storageClass: "replicas-3" });
    expect(countLosses(world.tables, 1, () => true).shortCount).toBe(0);
  });

  test("keep the nodes of a stripe that waits for a weaker class", () => {
    const world = new StripeWorld("parity-2");
    world.seal([1, 2], [3, 4]);
    world.fold({ kind: "storageClassChanged", storageClass: "replicas-2" });
    const shortCounts = () => [1, 2, 3, 4].map((nodeId) => countLosses(world.tables, nodeId, () => true).shortCount);
    expect(shortCounts()).toEqual([1, 1, 1, 1]);
    world.fold({ kind: "stripesDissolving", stripeIds: [3], reason: "deleted" });
    expect(shortCounts()).toEqual([1, 1, 1, 1]);
  });

  test("keep a node until the members of a dissolving stripe have enough other replicas", () => {
    const world = new StripeWorld();
    world.seal();
    world.report(4, { added: [world.replica(1)] });
    world.fold({ kind: "stripesDissolving", stripeIds: [3], reason: "deleted" });
    expect(countLosses(world.tables, 1, () => true)).toMatchObject({ shortCount: 1, lastReplicasCount: 0 });
    world.report(2, { added: [world.replica(1)] });
    expect(countLosses(world.tables, 1, () => true).shortCount).toBe(0);
  });

  test("refuse a drain that would leave too few machines for the class", () => {
    const world = new StripeWorld("parity-2");
    const first = decideDrain(world.tables, { nodeId: 1, reason: "" });
    world.fold(...(first.ok ? first.value.events : []));
    expect(decideDrain(world.tables, { nodeId: 2, reason: "" })).toMatchObject({
      error: { message: expect.stringContaining("parity-2 requires 4 machines, but only 3 machines would remain") },
    });
  });

  test("let a drill damage one member of a complete stripe, but not a second one", () => {
    const world = new StripeWorld();
    world.seal();
    const damage = (nodeId: number) => {
      const drill = { nodeId, kind: DrillKind.CORRUPT, durationMs: 5000, delayMs: 0, candidateChunkIds: [nodeId] };
      const decided = decideStartDrill(world.tables, drill, world.context);
      if (decided.ok) world.fold(...decided.value.events);
      return decided.ok;
    };
    expect([damage(1), damage(2)]).toEqual([true, false]);
  });
});

type Step = (world: StripeWorld, chunkId: number, nodeId: number) => readonly DomainEvent[] | void;

const faults: Record<string, Step> = {
  seal: (world, _, nodeId) => {
    const [first = 0, second = 0, third = 0] = [0, 1, 2].map((step) => 1 + ((nodeId + step) % nodeCount));
    world.seal([first, second], [third]);
  },
  release: (world, chunkId) => world.release([chunkId], "purged"),
  added: (world, chunkId, nodeId) => void world.report(nodeId, { added: [world.replica(chunkId)] }),
  trimmed: (world, chunkId, nodeId) => void world.report(nodeId, { trimmed: [world.replica(chunkId)] }),
  corrupt: (world, chunkId, nodeId) => void world.report(nodeId, { corrupt: [world.replica(chunkId)] }),
};
const decisions: Record<string, Step> = {
  extra: ({ tables, context }, chunkId, nodeId) => decideTrimExtra(tables, [{ chunkId, nodeId }], context),
  garbage: ({ tables, context }, chunkId) => decideTrimGarbage(tables, [chunkId], context),
  dropDamaged: ({ tables, context }, chunkId) => decideDropDamaged(tables, [chunkId], context),
  start: ({ tables }, chunkId) => decideStartDissolving(tables, [3 * Math.ceil(chunkId / 3)], "class"),
  finish: ({ tables, context }) => decideFinishDissolving(tables, [3, 6], context),
};

test("after any history the copy sets match the chunks, and no decision has left a chunk of a file unprotected", () => {
  const anyStep = fc.record({
    name: fc.constantFrom("added", "added", "extra", ...Object.keys({ ...faults, ...decisions })),
    chunkId: fc.integer({ min: 1, max: 6 }),
    nodeId: fc.integer({ min: 1, max: nodeCount }),
  });
  fc.assert(
    fc.property(fc.array(anyStep, { maxLength: 60, size: "max" }), (steps) => {
      const world = new StripeWorld();
      world.seal();
      const protection = () =>
        world.chunks().flatMap(({ row, set }) =>
          isFileData(row)
            ? Math.min(
                1,
                failuresLeft(set, () => true),
              )
            : [],
        );
      for (const { name, chunkId, nodeId } of steps) {
        faults[name]?.(world, chunkId, nodeId);
        const events = decisions[name]?.(world, chunkId, nodeId) ?? [];
        if (events.length === 0) continue;
        const before = protection();
        world.fold(...events);
        expect(protection()).toEqual(before);
      }
      const groups = Map.groupBy(world.chunks(), ({ set }) => copySetKey(set));
      for (const [key, chunks] of groups) {
        const heldCount = chunks.filter(({ row }) => isHeld(row)).length;
        const expected = { chunkCount: chunks.length, heldCount, heldBytes: heldCount * lengthBytes };
        expect(world.tables.get(copySetTable, [key])).toEqual(expected);
      }
      expect(world.memory.count(copySetTable)).toBe(groups.size);
      expect(world.memory.count(copySetChunkTable)).toBe(world.chunks().length);
    }),
    { numRuns: 60 },
  );
});

import type { Phrase } from "@holdfast/base";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { PlacementNode } from "../../nodes/placement-nodes.ts";
import { placementObstacle, planPlacement, type PlacementRequest } from "./plan.ts";

const gibibyte = 1024 ** 3;
const chunkSizeBytes = 4 * 1024 ** 2;

function node(nodeId: number, fields: Partial<PlacementNode> = {}): PlacementNode {
  return {
    nodeId: nodeId,
    name: `node-${nodeId}`,
    address: `127.0.0.1:${7000 + nodeId}`,
    zone: "",
    rack: "",
    diskGroup: nodeId,
    isActive: true,
    liveness: "live",
    capacityBytes: 100 * gibibyte,
    freeBytes: 50 * gibibyte,
    isWritable: true,
    activeWriteCount: 0,
    hasWarning: false,
    ...fields,
  };
}

function request(nodes: readonly PlacementNode[], fields: Partial<PlacementRequest> = {}): PlacementRequest {
  const chunkIds = [1];
  return { nodes, chunkIds, replicaCount: 3, replicasMin: 2, chunkSizeBytes, avoidNodeIds: [], ...fields };
}

const chunkIds = (count: number): number[] => Array.from({ length: count }, (_, index) => index + 1);

const anyNodes = fc
  .uniqueArray(
    fc.record({
      nodeId: fc.integer({ min: 1, max: 40 }),
      zone: fc.constantFrom("a", "b", "c"),
      isActive: fc.boolean(),
      liveness: fc.constantFrom("live", "live", "live", "suspect", "dead", "unknown") as fc.Arbitrary<
        PlacementNode["liveness"]
      >,
      freeBytes: fc.integer({ min: 0, max: 100 * gibibyte }),
      isWritable: fc.boolean(),
      activeWriteCount: fc.nat(50),
    }),
    { selector: (fields) => fields.nodeId, maxLength: 20 },
  )
  .map((rows) => rows.map(({ nodeId, ...fields }) => node(nodeId, fields)));

describe("planPlacement", () => {
  test("any cluster: distinct usable nodes in as many zones as possible, or a correct refusal", () => {
    fc.assert(
      fc.property(anyNodes, fc.integer({ min: 1, max: 5 }), (nodes, replicaCount) => {
        const usable = nodes.filter((one) => placementObstacle(one, chunkSizeBytes) === undefined);
        const replicasMin = Math.min(2, replicaCount);
        const planned = planPlacement(request(nodes, { chunkIds: chunkIds(5), replicaCount, replicasMin }));
        if (!planned.ok) {
          expect(usable.length).toBeLessThan(replicasMin);
          return;
        }
        const zoneById = new Map(usable.map((one) => [one.nodeId, one.zone]));
        const zoneCount = new Set(zoneById.values()).size;
        for (const places of planned.value) {
          expect(new Set(places).size).toBe(places.length);
          expect(places.length).toBe(Math.min(replicaCount, usable.length));
          expect(places.every((nodeId) => zoneById.has(nodeId))).toBe(true);
          const zones = new Set(places.map((nodeId) => zoneById.get(nodeId)));
          expect(zones.size).toBe(Math.min(zoneCount, places.length));
        }
      }),
    );
  });

  test("the result does not depend on the order of the nodes", () => {
    const nodes = [1, 2, 3, 4, 5].map((id) => node(id));
    const shuffled = [4, 2, 5, 1, 3].map((id) => node(id));
    expect(planPlacement(request(shuffled, { chunkIds: chunkIds(50) }))).toEqual(
      planPlacement(request(nodes, { chunkIds: chunkIds(50) })),
    );
  });

  test("a node with three times the free bytes gets about three times the replicas", () => {
    const nodes = [1, 2, 3, 4, 5, 6].map((id) => node(id, { freeBytes: (id <= 3 ? 60 : 20) * gibibyte }));
    const planned = planPlacement(request(nodes, { chunkIds: chunkIds(6000), replicaCount: 1, replicasMin: 1 }));
    const counts = countByNode(planned.ok ? planned.value : []);
    const large = (counts.get(1) ?? 0) + (counts.get(2) ?? 0) + (counts.get(3) ?? 0);
    expect(large / (6000 - large)).toBeGreaterThan(2.6);
    expect(large / (6000 - large)).toBeLessThan(3.4);
  });

  test("the first place varies, so that the forwarding of writes is distributed", () => {
    const planned = planPlacement(
      request(
        [1, 2, 3, 4].map((id) => node(id)),
        { chunkIds: chunkIds(400) },
      ),
    );
    const firsts = new Set(planned.ok ? planned.value.map((places) => places[0]) : []);
    expect(firsts.size).toBe(4);
  });

  test("with many nodes, a node shares chunks with a limited number of others", () => {
    const nodes = Array.from({ length: 60 }, (_, index) => node(index + 1));
    const planned = planPlacement(request(nodes, { chunkIds: chunkIds(20_000) }));
    const sets = new Set((planned.ok ? planned.value : []).map((places) => places.toSorted((a, b) => a - b).join()));
    expect(sets.size).toBeLessThanOrEqual(60 * 45);
  });

  test("replicas are on different disks if there are several", () => {
    const shared = (diskGroups: readonly number[]): PlacementNode[] =>
      diskGroups.map((diskGroup, index) => node(index + 1, { diskGroup }));
    const several = planPlacement(request(shared([1, 1, 1, 4, 4, 6]), { chunkIds: chunkIds(50) }));
    const disksOf = (ids: readonly number[]): number => new Set(ids.map((id) => [1, 1, 1, 4, 4, 6][id - 1])).size;
    expect(several.ok && several.value.map(disksOf)).toEqual(Array(50).fill(3));
    expect(planPlacement(request(shared([1, 1, 1, 1])))).toMatchObject({ ok: true, value: [{ length: 3 }] });
    // The same holds in a large cluster, because each node's few partners are on other disks.
    const many = shared(Array.from({ length: 60 }, (_, index) => 1 + 20 * Math.floor(index / 20)));
    const planned = planPlacement(request(many, { chunkIds: chunkIds(50) }));
    const groupOf = (id: number): number => Math.floor((id - 1) / 20);
    expect(planned.ok && planned.value.map((ids) => new Set(ids.map(groupOf)).size)).not.toContain(1);
  });

  test("nodes to avoid are used only when too few others are left", () => {
    const nodes = [1, 2, 3, 4].map((id) => node(id));
    const planned = planPlacement(request(nodes, { chunkIds: chunkIds(100), avoidNodeIds: [2] }));
    expect(planned.ok && planned.value.flat().includes(2)).toBe(false);
    const cornered = planPlacement(request(nodes, { avoidNodeIds: [1, 2, 3] }));
    expect(cornered.ok && cornered.value[0]?.length).toBe(3);
  });

  test("a refusal names the nodes, and whether space or live nodes are missing", () => {
    const full = planPlacement(
      request([node(1), node(2, { freeBytes: 5 * gibibyte }), node(3, { freeBytes: 9 * gibibyte })]),
    );
    expect(full).toEqual({
      ok: false,
      error: {
        kind: "noSpace",
        message:
          "The cluster is full (node-2 has too little free space, node-3 has too little free space). Nothing was changed. " +
          "To free up space, empty the trash or delete files permanently. An administrator can also free up disk space or add a node.",
        phrase: expect.anything(),
      },
    });
    const dead = planPlacement(request([node(1), node(2, { liveness: "dead" }), node(3, { isWritable: false })]));
    expect(dead).toMatchObject({ ok: false, error: { kind: "unavailable" } });
    expect(!dead.ok && dead.error.message).toContain("node-2 is offline, node-3 has a disk that is not writable");
    expect(planPlacement(request([]))).toMatchObject({ ok: false, error: { kind: "unavailable" } });
  });

  test("a refusal can be translated completely, because its only plain values are node names", () => {
    const textsIn = ({ values }: Phrase): string[] =>
      Object.values(values).flatMap((value) => {
        if (typeof value === "object") return textsIn(value);
        return typeof value === "string" ? [value] : [];
      });
    const ids = [1, 2, 3, 4, 5, 6, 7, 8, 9];
    const full = ids.map((id) => node(id, { freeBytes: 0 }));
    const offline = ids.map((id) => node(id, { liveness: "dead" }));
    const texts = [full, offline, []].map((nodes) => {
      const planned = planPlacement(request(nodes));
      return !planned.ok && planned.error.phrase && textsIn(planned.error.phrase);
    });
    const names = ids.slice(0, 8).map((id) => `node-${id}`);
    expect(texts).toEqual([names, names, []]);
  });
});

function countByNode(sets: readonly (readonly number[])[]): Map<number, number> {
  const counts = new Map<number, number>();
  for (const nodeId of sets.flat()) counts.set(nodeId, (counts.get(nodeId) ?? 0) + 1);
  return counts;
}

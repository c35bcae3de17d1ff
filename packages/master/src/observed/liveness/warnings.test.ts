import { ChunkWorld, decideNodesStopped, listNodes } from "@holdfast/domain/cluster";
import { describe, expect, test } from "vitest";
import { presets } from "../../controllers/presets.ts";
import { planWarnings, type StreamBreaks } from "./warnings.ts";

const seldom: StreamBreaks = { count: 0, lastAgoMs: Number.POSITIVE_INFINITY };

class World extends ChunkWorld {
  flap(nodeId: number, times: number, drillId = 0): void {
    for (let time = 0; time < times; time++) {
      this.atMs += 20_000;
      this.fold({ kind: "nodeDown", nodeId, reason: "silent", drillId });
      this.atMs += 1000;
      this.fold({ kind: "nodeUp", nodeId });
    }
  }

  warning(nodeId: number, breaks: StreamBreaks = seldom): string {
    const seen = { atMs: this.atMs, slowness: new Map(), breaksOf: () => breaks, limits: presets.demo.warning };
    return planWarnings(this.tables, listNodes(this.tables), seen).get(nodeId)?.reason ?? "";
  }
}

describe("planWarnings", () => {
  test("a node that went down three times gets a warning, longer with every further failure, until it is stable", () => {
    const world = new World();
    world.flap(1, 2);
    expect(world.warning(1)).toBe("");
    world.flap(1, 1);
    expect(world.warning(1)).toContain("went offline 3 times in quick succession, so for another 30 s");
    expect(world.warning(2)).toBe("");
    world.atMs += 30_000;
    expect(world.warning(1)).toBe("");
    world.flap(1, 2);
    expect(world.warning(1)).toContain("went offline 5 times in quick succession, so for another 120 s");
    world.flap(1, 20);
    expect(world.warning(1)).toContain("for another 600 s");
    world.atMs += 11 * 60_000;
    world.flap(1, 1);
    expect(world.warning(1)).toBe("");
  });

  test("failures during drills and maintenance cause no warning", () => {
    const world = new World();
    world.flap(1, 5, 7);
    world.fold({ kind: "maintenanceStarted", nodeId: 2, endsAtMs: 1e12, reason: "" });
    world.flap(2, 5);
    expect([world.warning(1), world.warning(2)]).toEqual(["", ""]);
  });

  test("orderly restarts cause no warning", () => {
    const world = new World();
    const restartThreeTimes = (nodeId: number): string => {
      for (let time = 0; time < 3; time++)
        world.fold(...decideNodesStopped(world.tables, [nodeId], world.atMs), { kind: "nodeUp", nodeId });
      return world.warning(nodeId);
    };
    expect(restartThreeTimes(2)).toBe("");
  });

  test("the warning of a gray node contains the reason, and the drill that made it slow", () => {
    const world = new World();
    const gray = { isGray: true, otherwiseSinceMs: undefined, idleSinceMs: undefined, reason: "writes take 500 ms" };
    const reasons = (): readonly (string | undefined)[] => {
      const seen = { atMs: world.atMs, slowness: new Map([[1, gray]]), breaksOf: () => seldom };
      const warnings = planWarnings(world.tables, listNodes(world.tables), { ...seen, limits: presets.demo.warning });
      return [warnings.get(1)?.reason, warnings.get(2)?.reason];
    };
    expect(reasons()).toEqual(["writes take 500 ms", undefined]);
    const drill = {
      kind: "drillStarted",
      drillId: 4,
      nodeId: 1,
      drillKind: "slow",
      endsAtMs: 1e12,
      delayMs: 9,
      chunkId: 0,
    } as const;
    world.fold(drill);
    expect(reasons()).toEqual(["writes take 500 ms (drill 4)", undefined]);
  });

  test("a connection that breaks repeatedly causes a warning for a while", () => {
    const world = new World();
    expect(world.warning(1, { count: 3, lastAgoMs: 0 })).toBe("");
    expect(world.warning(1, { count: 4, lastAgoMs: 29_999 })).toContain("lost its connection 4 times");
    expect(world.warning(1, { count: 9, lastAgoMs: 30_000 })).toBe("");
  });
});

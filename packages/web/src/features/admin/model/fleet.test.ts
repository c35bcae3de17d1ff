import { create } from "@bufbuild/protobuf";
import {
  type DrillKind,
  GetFleetResponseSchema,
  GetWeakestResponseSchema,
  PredictResponseSchema,
} from "@holdfast/proto/fleet/v1/fleet";
import { describe, expect, test } from "vitest";
import { fleetFromWire, weaknessesFromWire } from "./fleet.ts";
import { absenceText, copyText, firstSentence, predictionFromWire, replicasText, survivalText } from "./prediction.ts";

describe("the fleet", () => {
  test("accepts a response without balancing status, and a drill of an unknown kind", () => {
    const wire = create(GetFleetResponseSchema, { drills: [{ drillId: 5n, nodeId: 2, kind: 99 as DrillKind }] });
    const fleet = fleetFromWire(wire);
    expect(fleet.balance).toMatchObject({ isPaused: false, plannedMoves: 0 });
    expect(fleet.drills).toMatchObject([{ drillId: 5, nodeId: 2, kind: 99, endsAtMs: 0 }]);
  });

  test("missing weak points are omitted", () => {
    const wire = create(GetWeakestResponseSchema, { node: { nodeIds: [2] }, pair: {}, zone: { zone: "cellar" } });
    expect(weaknessesFromWire(wire).map(({ title }) => title)).toEqual(["Node", "Zone"]);
  });
});

describe("a prediction", () => {
  test.each([
    ["nothing lost", { isRepairable: true, isWritable: true }, "ok"],
    ["too few nodes left", { isRepairable: false, isWritable: true }, "warn"],
    ["no writes", { isRepairable: true, isWritable: false }, "warn"],
    ["a chunk without a replica", { isRepairable: true, isWritable: true, chunksByCopiesLeft: [1n] }, "crit"],
    ["files lost", { filesLost: 2n, isRepairable: true, isWritable: true }, "crit"],
  ])("%s", (_name, wire, tone) => expect(predictionFromWire(create(PredictResponseSchema, wire)).tone).toBe(tone));

  test("formats its figures, and says when a count has reached its limit", () => {
    const wire = { filesLost: 10_000n, bytesToCopy: 3_900_000_000n, repairMs: 62_000n, isWritable: true };
    const prediction = predictionFromWire(create(PredictResponseSchema, wire));
    expect(copyText(prediction)).toBe("3.9 GB, about 1 min");
    expect(absenceText(prediction, { replication: 3 })).toBe("10,000 files or more would be unreadable");
    const short = { ...prediction, filesLost: 0, chunksByReplicas: [0, 1, 4, 90] };
    expect(absenceText(short, { replication: 3 })).toBe("5 chunks would have too few replicas");
    const protection = { failuresLeft: 1, failuresWanted: 1, sentence: "", hasStripes: true, hasFolderClasses: false };
    expect(absenceText(short, { replication: 2, protection })).toBe(
      "Files would stay readable, and could survive no more failures",
    );
    expect(survivalText([7, 0, 410, 3])).toBe("1 more failure");
    expect(firstSentence("node-4.old holds some. Drain it.")).toBe("node-4.old holds some.");
    expect(replicasText([7, 0, 410])).toBe("none for 7 chunks, 2 for 410 chunks");
    expect(replicasText([])).toBe("none");
  });
});

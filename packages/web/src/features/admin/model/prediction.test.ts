import { create } from "@bufbuild/protobuf";
import { PredictResponseSchema } from "@holdfast/proto/fleet/v1/fleet";
import { expect, it } from "vitest";
import { predictionFromWire } from "./prediction.ts";

it("names the nodes that receive the most data, and adds up the others", () => {
  const fills = [10n, 50n, 0n, 30n, 20n, 40n].map((addedBytes, at) => ({ nodeId: at + 1, addedBytes }));
  const { receivers, otherReceiversBytes } = predictionFromWire(
    create(PredictResponseSchema, { bytesToCopy: 150n, fills }),
  );
  expect(receivers.map(({ nodeId }) => nodeId)).toEqual([2, 6, 4]);
  expect(otherReceiversBytes).toBe(30);
});

import { expect, test } from "vitest";
import { rulesOfEvent } from "../../features.ts";
import { ChunkWorld } from "./testing/chunk-world.ts";

test.each([
  [1, "1 chunk granted to gateway-1"],
  [2, "2 chunks granted to gateway-1"],
])("a grant of %i is described as “%s”", (length, summary) => {
  const chunks = Array.from({ length }, (_, index) => ({ chunkId: index + 1, nodeIds: [1] }));
  const event = { kind: "chunksGranted", grantId: 1, gateway: "gateway-1", chunks, expiresAtMs: 1 } as const;
  expect(rulesOfEvent(event).describe(event, new ChunkWorld().tables)).toBe(summary);
});

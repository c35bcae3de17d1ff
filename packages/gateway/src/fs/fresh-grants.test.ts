import { create } from "@bufbuild/protobuf";
import { FleetCommandSchema } from "@holdfast/proto/fleet/v1/fleet";
import { expect, it } from "vitest";
import { startSimulatedGateway } from "../testing/simulated-gateway.ts";

async function* oneChunk(): AsyncGenerator<Uint8Array> {
  yield new Uint8Array(10_000);
}

it("uses a new replica count immediately, even though it has fetched grants in advance", async () => {
  const simulated = await startSimulatedGateway();
  const { masters, bytes, world } = simulated;
  const replicaCounts: number[] = [];
  for (const replication of [1, 3]) {
    const value = create(FleetCommandSchema, { command: { case: "setReplication", value: { replication } } });
    await simulated.settle(masters.execute({ case: "fleet", value }, { ...simulated.scope(), actor: "test" }));
    await world.runFor(100);
    const { chunks } = await simulated.settle(bytes.write(oneChunk(), simulated.scope()));
    replicaCounts.push(...chunks.map(({ confirmedNodeIds }) => confirmedNodeIds.length));
  }
  expect(replicaCounts).toEqual([1, 3]);
});

import { create } from "@bufbuild/protobuf";
import { ignoringKinds } from "@holdfast/base";
import { ChunkFileService, LocateChunkRequestSchema } from "@holdfast/proto/chunk/v1/chunk";
import { serve } from "@holdfast/rpc";
import { createSimNetwork } from "@holdfast/rpc/sim";
import { createSimWorld } from "@holdfast/runtime/sim";
import { expect, it } from "vitest";
import { SimulatedHost } from "./simulated-host.ts";

it("a bug in a handler ends the run with its message, even if the caller ignores the error", async () => {
  const world = createSimWorld(1);
  const fail = () => Promise.reject(new TypeError("a planted bug"));
  const broken = serve(ChunkFileService, { locateChunk: fail, readExtent: fail });
  const host = new SimulatedHost(world, createSimNetwork(world), {
    name: "node-1",
    machine: world.machine("node-1"),
    async build({ network }) {
      const { address } = await network.listen("node-1:7000", [broken]);
      const client = network.client(ChunkFileService, address);
      await client.locateChunk(create(LocateChunkRequestSchema)).catch(ignoringKinds("internal"));
      return { stop: () => network.close() };
    },
  });
  host.start();
  await expect(world.runFor(1000)).rejects.toThrow(/rpc\.handler_failed.*a planted bug/);
});

import { create } from "@bufbuild/protobuf";
import { AsyncQueue } from "@holdfast/base";
import { silentLogger } from "@holdfast/observability";
import { ChunkDataService, WriteChunkResponseSchema } from "@holdfast/proto/chunk/v1/chunk";
import { serve } from "@holdfast/rpc";
import { expect, it, vi } from "vitest";
import { chunkserverDefaults } from "../config.ts";
import { sampleBytes } from "../store/chunk-store.contract.ts";
import { chunkFrames } from "../testing/chunk-frames.ts";
import { FleetInWorld } from "../testing/fleet-in-world.ts";
import { openStoreInWorld } from "../testing/store-in-world.ts";
import { ChunkReceiver } from "./chunk-receiver.ts";

it.each([
  { name: "frees the received data if every replica is durable", isNextOnline: true, isFreed: true },
  { name: "keeps the received data if forwarding has failed", isNextOnline: false, isFreed: false },
])("a node $name", async ({ isNextOnline, isFreed }) => {
  const fleet = new FleetInWorld(1);
  const { world, client: network } = fleet;
  const { store } = await openStoreInWorld(world);
  const writeChunk = async function* (requests: AsyncIterable<unknown>) {
    for await (const _ of requests);
    yield create(WriteChunkResponseSchema, { nodeId: 2, isDurable: true });
  };
  const next = serve(ChunkDataService, { writeChunk, readChunk: () => expect.unreachable("nothing is read") });
  if (isNextOnline)
    await world.settle(fleet.hub.forProcess(world.machine("next").startProcess()).listen("next:1", [next]), 60_000);
  const { timers } = world.machine("first").startProcess();
  const node = () => ({ nodeUuid: "", clusterId: "c1", nodeId: 1 });
  const options = { store, network, timers, logger: silentLogger, node, forwardLimits: chunkserverDefaults.forward };
  const frames = chunkFrames({ chunkId: 1, bytes: sampleBytes(10), forward: [{ nodeId: 2, address: "next:1" }] });
  const freeRequests = vi.fn<() => void>();
  const context = { signal: new AbortController().signal, requestId: "", peer: "", freeRequests };
  await world.settle(new ChunkReceiver(options, new AsyncQueue()).receive(frames, context), 60_000);
  expect(freeRequests).toHaveBeenCalledTimes(isFreed ? 1 : 0);
});

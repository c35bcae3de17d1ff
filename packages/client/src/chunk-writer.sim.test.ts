import { silentLogger } from "@holdfast/observability";
import { expect, it } from "vitest";
import { chunkContentOf, ChunkWriter } from "./chunk-writer.ts";
import { GrantPool } from "./grant-pool.ts";
import type { MasterClient } from "./master-client.ts";
import { sampleBytes, testChunkSizeBytes, withClient, type ClientInWorld } from "./testing/client-in-world.ts";

/** Writes one chunk, and returns whether its memory may be used again. */
async function isMemoryReleased(
  { hub, process, masters, scope }: ClientInWorld,
  willFreeSpace?: () => Promise<boolean>,
) {
  const { clock, timers, random } = process;
  const writer = new ChunkWriter({
    network: hub.forProcess(process),
    timers,
    random,
    logger: silentLogger,
    grants: new GrantPool({ masters: masters as unknown as MasterClient, clock, random, owner: "gateway-1" }),
    limits: { stallMs: 6000, graceMs: 50, lingerMs: 20_000 },
    ...(willFreeSpace && { willFreeSpace }),
  });
  let isReleased = false;
  const content = { ...chunkContentOf([sampleBytes(10)]), onUnused: () => void (isReleased = true) };
  await writer.write(content, { clusterId: "c1", chunkSizeBytes: testChunkSizeBytes }, scope);
  return isReleased;
}

it("releases a chunk's memory when all its nodes have acknowledged it", () =>
  withClient(async (client) => expect(await isMemoryReleased(client)).toBe(true)));

it("keeps a chunk's memory while a node is still writing it", () =>
  withClient(async (client) => {
    for (const nodeId of [3, 4]) client.nodes.node(nodeId).delayMs = 1000 * nodeId;
    expect(await isMemoryReleased(client)).toBe(false);
  }));

it("keeps a chunk's memory after an abandoned attempt", () =>
  withClient(async (client) => {
    const { nodes, process } = client;
    for (const node of nodes.nodes) node.refusesWith = "checksumMismatch";
    process.timers.after(50, () => {
      for (const node of nodes.nodes) node.refusesWith = undefined;
    });
    expect(await isMemoryReleased(client)).toBe(false);
  }));

it("keeps a chunk's memory after the write had to wait for free space", () =>
  withClient(async (client) => {
    for (const node of client.nodes.nodes) node.refusesWith = "noSpace";
    const makeRoom = async (): Promise<boolean> => {
      for (const node of client.nodes.nodes) node.refusesWith = undefined;
      return true;
    };
    expect(await isMemoryReleased(client, makeRoom)).toBe(false);
  }));

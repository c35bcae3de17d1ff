import { mebibyte } from "@holdfast/base";
import { silentLogger } from "@holdfast/observability";
import { copyToBuffer, releaseBuffer } from "@holdfast/runtime";
import { expect, it } from "vitest";
import { chunkContentOf, ChunkWriter } from "./chunk-writer.ts";
import { GrantPool } from "./grant-pool.ts";
import type { MasterClient } from "./master-client.ts";
import { sampleBytes, withClient, type ClientInWorld } from "./testing/client-in-world.ts";

const bytes = sampleBytes(10_000);

/** Writes a chunk from a pooled buffer, releases the buffer, and returns a view of it. */
async function writeAndRelease(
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
  const piece = copyToBuffer([bytes], bytes.length);
  await writer.write(
    { ...chunkContentOf([bytes]), pieces: [piece] },
    { clusterId: "c1", chunkSizeBytes: mebibyte },
    scope,
  );
  releaseBuffer(piece);
  return piece;
}

it("returns a chunk's buffer to the pool when all its nodes have stored it", () =>
  withClient(async (client) => expect(await writeAndRelease(client)).toHaveLength(0)));

it("keeps a chunk's buffer while a node has not received it", () =>
  withClient(async (client) => {
    for (const nodeId of [3, 4]) client.nodes.node(nodeId).process.pause();
    expect(await writeAndRelease(client)).toEqual(bytes);
  }));

it("sends the same data again after the nodes have refused and released it", () =>
  withClient(async (client) => {
    const { nodes } = client.nodes;
    for (const node of nodes) node.refusesWith = "noSpace";
    await writeAndRelease(client, async () => {
      for (const node of nodes) node.refusesWith = undefined;
      return true;
    });
    expect(nodes.flatMap(({ chunks }) => [...chunks.values()])).toEqual([bytes, bytes, bytes]);
  }));

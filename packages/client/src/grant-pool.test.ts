import { expect, it, vi } from "vitest";
import { GrantPool, type GrantPoolOptions } from "./grant-pool.ts";

const places = [1, 2, 3].map((nodeId) => ({ nodeId, address: `node-${nodeId}` }));
const grant = { chunks: [{ chunkId: 1n, places }], lifetimeMs: 60_000n, copiesMin: 1, slowNodeIds: [] };

/** Returns a pool on the machine of node 2. */
function poolWith(execute: () => Promise<unknown>, wallMs = () => 0): GrantPool {
  return new GrantPool({
    masters: { execute },
    clock: { monotonicMs: () => 0, wallMs },
    random: { bytes: (count: number) => new Uint8Array(count) },
    owner: "gateway-1",
    isLocal: (address: string) => address === "node-2",
  } as unknown as GrantPoolOptions);
}

it.each([
  { situation: "all nodes are healthy", slowNodeIds: [], failedNodeIds: [], chain: [2, 1, 3] },
  { situation: "its own node is slow", slowNodeIds: [2], failedNodeIds: [], chain: [1, 3, 2] },
  { situation: "its own node has failed", slowNodeIds: [], failedNodeIds: [2], chain: [1, 3, 2] },
  { situation: "one node is slow and one has failed", slowNodeIds: [3], failedNodeIds: [1], chain: [2, 3, 1] },
])("orders the chain as $chain when $situation", async ({ slowNodeIds, failedNodeIds, chain }) => {
  const pool = poolWith(() => Promise.resolve({ outcome: { grant: { ...grant, slowNodeIds } } }));
  for (const nodeId of failedNodeIds) pool.noteFailed(nodeId);
  const granted = await pool.take(new AbortController().signal);
  expect(granted.places.map(({ nodeId }) => nodeId)).toEqual(chain);
});

it.each([
  { status: "fulfilled", execute: () => Promise.resolve({ outcome: { grant } }) },
  { status: "rejected", execute: () => Promise.reject(new Error("The masters are down.")) },
])("removes its abort listener when a request for a chunk is $status", async ({ status, execute }) => {
  const pool = poolWith(execute);
  const { signal } = new AbortController();
  const add = vi.spyOn(signal, "addEventListener");
  const remove = vi.spyOn(signal, "removeEventListener");
  expect(await Promise.allSettled([pool.take(signal)])).toMatchObject([{ status }]);
  expect(remove.mock.calls).toEqual([["abort", add.mock.calls[0]?.[1]]]);
});

it("drops the grants that have expired while its machine was suspended", async () => {
  let wallMs = 0;
  const chunksOf = () => Array.from({ length: 50 }, () => ({ chunkId: BigInt(wallMs), places }));
  const execute = async () => ({ outcome: { grant: { ...grant, chunks: chunksOf() } } });
  const pool = poolWith(execute, () => wallMs);
  await pool.take(new AbortController().signal);
  wallMs = 3_600_000;
  expect((await pool.take(new AbortController().signal)).chunkId).toBe(3_600_000n);
});

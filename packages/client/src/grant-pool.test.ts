import { expect, it, vi } from "vitest";
import { GrantPool, type GrantPoolOptions } from "./grant-pool.ts";

const grant = { chunks: [{ chunkId: 1n, places: [] }], lifetimeMs: 60_000n, copiesMin: 1 };

it.each([
  { status: "fulfilled", execute: () => Promise.resolve({ outcome: { grant } }) },
  { status: "rejected", execute: () => Promise.reject(new Error("The masters are down.")) },
])("removes its abort listener when a request for a chunk is $status", async ({ status, execute }) => {
  const pool = new GrantPool({
    masters: { execute },
    clock: { monotonicMs: () => 0 },
    random: { bytes: (count: number) => new Uint8Array(count) },
    owner: "gateway-1",
  } as unknown as GrantPoolOptions);
  const { signal } = new AbortController();
  const add = vi.spyOn(signal, "addEventListener");
  const remove = vi.spyOn(signal, "removeEventListener");
  expect(await Promise.allSettled([pool.take(signal)])).toMatchObject([{ status }]);
  expect(remove.mock.calls).toEqual([["abort", add.mock.calls[0]?.[1]]]);
});

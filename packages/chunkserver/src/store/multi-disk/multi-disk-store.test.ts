import { silentLogger } from "@holdfast/observability";
import type { Timers } from "@holdfast/runtime";
import { expect, it, vi } from "vitest";
import type { FileChunkStore } from "../file-chunk-store.ts";
import { MultiDiskStore } from "./multi-disk-store.ts";

function emptyDisk(path: string, freeBytes: number) {
  const status = { diskState: "ok", freeBytes, activeWriteCount: 0, usedBytes: 0 };
  const trim = vi.fn<() => Promise<void>>();
  const store = {
    status: () => status,
    held: () => [],
    has: () => false,
    mayReturn: () => false,
    beginWrite: async () => ({}),
    removeDamaged: async () => undefined,
    removeFromInventory: () => undefined,
    trim,
  };
  return { path, status, trim, store: store as unknown as FileChunkStore };
}

it("trims a chunk on the disk that receives it while an earlier write is still open on a failed disk", async () => {
  const [first, second] = [emptyDisk("/a", 2000), emptyDisk("/b", 1000)];
  const listener = {
    added: () => undefined,
    trimmed: () => undefined,
    corrupt: () => undefined,
    missing: () => undefined,
  };
  const store = new MultiDiskStore({ timers: {} as Timers, logger: silentLogger, listener });
  await store.attach([first, second]);
  const chunk = { chunkId: 1, generation: 1, lengthBytes: 1 };
  await store.beginWrite(chunk);
  first.status.diskState = "failed";
  await store.beginWrite(chunk);
  await store.trim(chunk, 1);
  expect(second.trim).toHaveBeenCalledOnce();
});

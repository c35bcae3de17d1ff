import { HoldfastError } from "@holdfast/base";
import type { KeyValueSnapshot, KeyValueStore } from "@holdfast/runtime";
import { expect, it, vi } from "vitest";
import { stateSnapshots } from "./state-snapshots.ts";

it("closes the store's snapshot if it cannot be read", async () => {
  const failure = new HoldfastError("diskFailed", "The disk failed.");
  const view: KeyValueSnapshot = {
    get: () => undefined,
    range: () => expect.unreachable(),
    sizeBytesEstimate: () => Promise.reject(failure),
    close: vi.fn<KeyValueSnapshot["close"]>(async () => undefined),
  };
  const store = { snapshot: async () => view } as KeyValueStore;
  const snapshots = stateSnapshots({ store, replace: () => expect.unreachable(), onSwap: () => expect.unreachable() });

  await expect(snapshots.open()).rejects.toBe(failure);
  expect(view.close).toHaveBeenCalledOnce();
});

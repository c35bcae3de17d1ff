import { afterEach, expect, it, vi } from "vitest";
import { inOneTab } from "./tab-lock.ts";

afterEach(() => void vi.unstubAllGlobals());

it("releases the lease without starting the work if the signal aborts while the lease is being taken", async () => {
  const stored = new Map<string, string>();
  vi.stubGlobal("navigator", {});
  vi.stubGlobal("addEventListener", vi.fn());
  vi.stubGlobal("removeEventListener", vi.fn());
  vi.stubGlobal("localStorage", {
    length: 0,
    getItem: (key: string) => stored.get(key) ?? null,
    setItem: (key: string, value: string) => stored.set(key, value),
    removeItem: (key: string) => stored.delete(key),
  });
  const controller = new AbortController();
  const work = vi.fn(() => Promise.resolve());
  const running = inOneTab("changes", controller.signal, work);
  controller.abort();
  await running;
  expect(work).not.toHaveBeenCalled();
  expect(stored.size).toBe(0);
});

it("does the work without a lease if the storage is full", async () => {
  vi.stubGlobal("navigator", {});
  vi.stubGlobal("addEventListener", vi.fn());
  vi.stubGlobal("localStorage", {
    length: 1,
    getItem: () => null,
    setItem() {
      throw new DOMException("The storage is full.", "QuotaExceededError");
    },
  });
  const work = vi.fn(() => Promise.resolve());
  await inOneTab("changes", new AbortController().signal, work);
  expect(work).toHaveBeenCalledOnce();
});

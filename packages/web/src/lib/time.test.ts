import { expect, it, vi } from "vitest";
import { delay } from "./time.ts";

it("removes the abort listener when a delay ends", async () => {
  const { signal } = new AbortController();
  const remove = vi.spyOn(signal, "removeEventListener");
  await delay(0, signal);
  expect(remove).toHaveBeenCalledOnce();
});

import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { followAddresses } from "./addresses-file.ts";
import { writeFileDurably } from "./disk/write-file-durably.ts";

test("a replaced file is noticed without a timer", async () => {
  const folder = await mkdtemp(path.join(tmpdir(), "holdfast-addresses-"));
  const file = path.join(folder, "addresses.json");
  const seen: string[] = [];
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  const stop = followAddresses(file, ({ masters }) => void seen.push(masters[0]?.address ?? ""));
  vi.useRealTimers();
  onTestFinished(async () => {
    stop();
    await rm(folder, { recursive: true });
  });
  for (const address of ["one:7000", "other:7000"]) {
    await writeFileDurably(file, JSON.stringify({ masters: [{ id: 1, address }], gateways: [] }));
    await expect.poll(() => seen.at(-1), { timeout: 10_000 }).toBe(address);
  }
  expect(seen).toEqual(["one:7000", "other:7000"]);
});

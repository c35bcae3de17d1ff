import { HoldfastError } from "@holdfast/base";
import { afterEach, expect, test, vi } from "vitest";
import { withRetries } from "./retry.ts";

afterEach(() => vi.restoreAllMocks());

/** Runs a download whose first connection breaks after an hour, having delivered `bytes`. */
function downloadBrokenAfter(bytes: number): Promise<string> {
  let nowMs = 0;
  let offsetBytes = 0;
  vi.spyOn(performance, "now").mockImplementation(() => nowMs);
  const attempt = async (): Promise<string> => {
    if (nowMs > 0) return "resumed";
    nowMs += 3_600_000;
    offsetBytes += bytes;
    throw new HoldfastError("unavailable", "The connection was lost.");
  };
  return withRetries(attempt, undefined, () => offsetBytes);
}

test("a long attempt that made progress is retried", async () => {
  await expect(downloadBrokenAfter(1_000)).resolves.toBe("resumed");
});

test("a long attempt that made no progress is not retried", async () => {
  await expect(downloadBrokenAfter(0)).rejects.toThrow("The connection was lost.");
});

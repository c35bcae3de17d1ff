import { HoldfastError } from "@holdfast/base";
import type { Disk } from "@holdfast/runtime";
import { expect, test, vi } from "vitest";
import { SegmentFiles } from "./segment-files.ts";

test("a segment that could not be opened is tried again, and does not prevent closing the other segments", async () => {
  const close = vi.fn();
  const open = vi
    .fn()
    .mockRejectedValueOnce(new HoldfastError("diskFailed", "too many open files"))
    .mockResolvedValue({ close });
  const files = new SegmentFiles({ open } as Partial<Disk> as Disk, "/log");
  await expect(files.get(1)).rejects.toThrow("too many open files");
  await files.get(1);

  open.mockRejectedValueOnce(new HoldfastError("diskFailed", "too many open files"));
  const results = await Promise.allSettled([files.get(2), files.get(3), files.close()]);
  expect(results.map(({ status }) => status)).toEqual(["rejected", "fulfilled", "fulfilled"]);
  expect(close).toHaveBeenCalledTimes(2);
});

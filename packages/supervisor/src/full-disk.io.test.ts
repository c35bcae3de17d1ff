import { statfs } from "node:fs/promises";
import { tmpdir } from "node:os";
import { masterReserveBytes } from "@holdfast/base";
import { expect, test } from "vitest";
import { requireSpareRoom } from "./full-disk.ts";

test("a non-urgent write is refused if it would use the masters' reserved space", async () => {
  const { blocks, bavail, bsize } = await statfs(tmpdir());
  const intoReserveBytes = bavail * bsize - masterReserveBytes(blocks * bsize) / 2;
  await expect(requireSpareRoom(tmpdir(), intoReserveBytes)).rejects.toMatchObject({ kind: "noSpace" });
  await expect(requireSpareRoom(tmpdir(), 1024)).resolves.toBeUndefined();
});

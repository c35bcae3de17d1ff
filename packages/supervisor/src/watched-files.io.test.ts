import { chmod, mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { WatchedFiles } from "./watched-files.ts";

test("a file is read again only after a change, including in a folder that was created later", async () => {
  const top = await mkdtemp(path.join(tmpdir(), "holdfast-watched-"));
  onTestFinished(() => rm(top, { recursive: true }));
  const inner = path.join(top, "inner");
  using files = new WatchedFiles(() => [top, inner]);
  let readCount = 0;
  const read = (inputs = 1) =>
    files.remember("text", inputs, () => (readCount++, readFile(path.join(inner, "a"), "utf8").catch(() => "none")));
  expect([await read(), await read(), readCount]).toEqual(["none", "none", 1]);
  expect([await read(2), readCount]).toEqual(["none", 2]);
  expect(files.changeCount).toBe(0);
  await mkdir(inner);
  for (const text of ["one", "other"]) {
    await writeFile(path.join(inner, "a"), text);
    await expect.poll(() => read(2), { timeout: 5000 }).toBe(text);
  }
  // Changing the permissions also counts as a change.
  const { changeCount } = files;
  await chmod(path.join(inner, "a"), 0o604);
  await expect.poll(() => files.changeCount, { timeout: 5000 }).toBeGreaterThan(changeCount);
  await expect(files.remember("failing", 0, () => Promise.reject(new Error("no")))).rejects.toThrow("no");
  expect(await files.remember("failing", 0, async () => "mended")).toBe("mended");
});

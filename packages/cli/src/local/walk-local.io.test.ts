import { readdir } from "node:fs/promises";
import { expect, test } from "vitest";
import { walkLocal } from "./walk-local.ts";

test("a walk that is stopped at its first folder leaves nothing open", async () => {
  const openCount = async () => (await readdir("/dev/fd")).length;
  const before = await openCount();
  const walk = walkLocal({ path: Buffer.from(import.meta.dirname), name: "a", parent: undefined, links: "follow" });
  await walk.next();
  expect(await openCount()).toBe(before + 1);
  await walk.return();
  expect(await openCount()).toBe(before);
});

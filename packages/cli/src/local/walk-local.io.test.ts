import { readdir, stat } from "node:fs/promises";
import { expect, test } from "vitest";
import { walkLocal } from "./walk-local.ts";

test("a walk that is stopped at its first folder leaves nothing open", async () => {
  const folder = await stat(import.meta.dirname);
  // Count only this folder's descriptors, because other tests of this process may still be closing their sockets.
  const openCount = async () => {
    const descriptors = await readdir("/dev/fd");
    const opened = await Promise.all(descriptors.map((name) => stat(`/dev/fd/${name}`).catch(() => undefined)));
    return opened.filter((one) => one?.dev === folder.dev && one.ino === folder.ino).length;
  };
  const walk = walkLocal({ path: Buffer.from(import.meta.dirname), name: "a", parent: undefined, links: "follow" });
  await walk.next();
  expect(await openCount()).toBe(1);
  await walk.return();
  expect(await openCount()).toBe(0);
});

import { link, mkdir, mkdtempDisposable, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, it } from "vitest";
import { moveTree } from "./move-tree.ts";

it("preserves the hard links between backups", async () => {
  await using folder = await mkdtempDisposable(path.join(tmpdir(), "holdfast-move-"));
  const at = (name: string) => path.join(folder.path, name);
  for (const name of ["from/monday", "from/tuesday", "to"]) await mkdir(at(name), { recursive: true });
  await writeFile(at("from/monday/block"), "rows");
  await link(at("from/monday/block"), at("from/tuesday/block"));
  await moveTree(at("from"), at("to"), () => undefined);
  expect(await stat(at("to/tuesday/block"))).toMatchObject({ nlink: 2, size: 4 });
});

import { readdirSync } from "node:fs";
import { mkdtempDisposable, readdir, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { compressFiles } from "./compress.ts";

test("every file is compressed, and at most four are in progress at a time", async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), "holdfast-compress-"));
  const paths = Array.from({ length: 32 }, (_, index) => join(folder.path, `${index}.js`));
  for (const path of paths) await writeFile(path, "export {};");
  const countOf = (suffix: string) => readdirSync(folder.path).filter((name) => name.endsWith(suffix)).length;

  const compression = compressFiles(paths).then(() => true);
  let unfinishedMax = 0;
  while (!(await Promise.race([compression, setImmediate(false)])))
    unfinishedMax = Math.max(unfinishedMax, countOf(".gz") - countOf(".br"));

  expect(await readdir(folder.path)).toHaveLength(3 * paths.length);
  expect(unfinishedMax).toBeLessThanOrEqual(4);
});

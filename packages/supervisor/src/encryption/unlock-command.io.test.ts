import { mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, test } from "vitest";
import { reviewWaiting } from "./unlock-command.ts";

test.each([
  [[1], "noAnswer"],
  [[], "noMaster"],
])("a machine with the masters %j whose unlock folder is lost reports %s", async (masterIds, kind) => {
  await using folder = await mkdtempDisposable(path.join(tmpdir(), "holdfast-unlock-"));
  await writeFile(path.join(folder.path, "machine.json"), JSON.stringify({ secret: "secret", masterIds }));
  expect(await reviewWaiting(folder.path, [])).toMatchObject({ kind });
});

import { spawnSync } from "node:child_process";
import { copyFile, mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { expect, it } from "vitest";

const root = path.resolve(import.meta.dirname, "..");

it("the linter refuses files that import each other, even if only for types", async () => {
  await using folder = await mkdtempDisposable(path.join(tmpdir(), "holdfast-circle-"));
  await copyFile(path.join(root, ".oxlintrc.json"), path.join(folder.path, ".oxlintrc.json"));
  await writeFile(path.join(folder.path, "a.ts"), 'import type { B } from "./b.ts";\nexport type A = { b: B };\n');
  await writeFile(path.join(folder.path, "b.ts"), 'import type { A } from "./a.ts";\nexport type B = { a?: A };\n');

  const tools = path.join(root, "node_modules/.bin");
  const linted = spawnSync(path.join(tools, "oxlint"), {
    cwd: folder.path,
    env: { ...process.env, PATH: `${tools}${path.delimiter}${process.env["PATH"] ?? ""}` },
    encoding: "utf8",
  });

  expect(linted.stdout).toContain("no-cycle");
  expect(linted.status).toBe(1);
});

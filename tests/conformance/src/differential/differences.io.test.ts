import { readFile } from "node:fs/promises";
import path from "node:path";
import { expect, test } from "vitest";
import { differences } from "./differences.ts";

test("the reference shows every intended difference from MinIO (update it with `vitest -u`)", async () => {
  const file = path.resolve(import.meta.dirname, "../../../../docs/reference/minio-compatibility.md");
  const header = "| Request | Holdfast | MinIO |\n|---|---|---|\n";
  const [introduction] = (await readFile(file, "utf8")).split(header);
  const rows = differences.map(({ request, holdfast, minio }) => `| ${request} | ${holdfast} | ${minio} |\n`);
  await expect(`${introduction}${header}${rows.join("")}`).toMatchFileSnapshot(file);
});

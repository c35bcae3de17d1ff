import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { isProjectionTag } from "./domain/store/tables.ts";

/** Read from the sources, because many tables are private to their file. */
const tables = globSync("**/*.ts", { cwd: import.meta.dirname })
  .filter((file) => !file.endsWith(".test.ts"))
  .flatMap((file) =>
    Array.from(
      readFileSync(path.join(import.meta.dirname, file), "utf8").matchAll(/name: "(\w+)",\s+tag: ([^,]+)/g),
      ([, name, tag]) => ({ file, name, tag }),
    ),
  );

test("tables have unique tags and names", () => {
  expect(tables.length).toBeGreaterThan(60);
  expect(new Set(tables.map(({ tag }) => tag)).size).toBe(tables.length);
  expect(new Set(tables.map(({ name }) => name)).size).toBe(tables.length);
});

test("no table of the domain has a projection's tag, whose rows masters do not compare", () => {
  expect(tables.filter(({ file, tag }) => file.startsWith("domain") && isProjectionTag(Number(tag)))).toEqual([]);
});

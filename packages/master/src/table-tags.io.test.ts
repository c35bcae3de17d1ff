import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import { isProjectionTag, orderedFamily } from "@holdfast/domain/store";
import { expect, test } from "vitest";

const packages = path.join(import.meta.dirname, "../..");

/** The list of tables is read from the source files, because many tables are not exported. */
const tables = globSync("{domain,master}/src/**/*.ts", { cwd: packages })
  .filter((file) => !file.endsWith(".test.ts"))
  .flatMap((file) =>
    Array.from(
      readFileSync(path.join(packages, file), "utf8").matchAll(/name: "(\w+)",\s+tag: ([^,]+)/g),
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

test("docs/reference/formats/table-bounds.md says what limits the size of every table and ordered set", () => {
  const page = readFileSync(path.join(import.meta.dirname, "../../../docs/reference/formats/table-bounds.md"), "utf8");
  const [ofTables = "", ofSets = ""] = page.split("## Ordered sets");
  const isMissingIn = (section: string) => (name: string | undefined) =>
    !new RegExp(`^\\|[^|]*\`${name}\`[^|]*\\| \\S`, "m").test(section);
  expect(tables.map(({ name }) => name).filter(isMissingIn(ofTables))).toEqual([]);
  expect(Object.keys(orderedFamily).filter(isMissingIn(ofSets))).toEqual([]);
});

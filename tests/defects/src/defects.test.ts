import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { parseAst } from "vitest/node";
import { allDefects } from "./all-defects.ts";
import { applyPatches, type Defect } from "./patch.ts";

const root = new URL("../../../", import.meta.url);
const patches = allDefects.flatMap((defect) => defect.patches);

/** The syntax tree of a program without planted defects, ignoring positions in the text. */
function programOf(source: string): string {
  return JSON.stringify(parseAst(source, { lang: "ts" }), (key, value) => {
    if (key === "start" || key === "end") return undefined;
    if (typeof value === "bigint") return String(value);
    let chosen = value;
    while (chosen?.type === "ConditionalExpression" && chosen.test.callee?.name === "isPlanted")
      chosen = chosen.alternate;
    return chosen;
  });
}

it.each([...new Set(patches.map(({ file }) => file))])(
  "the patches of %s can be applied, and have no effect until a defect is planted",
  (file) => {
    const source = readFileSync(new URL(file, root), "utf8");
    const patched = applyPatches(file, source, allDefects);
    expect(patched).toContain("isPlanted(");
    expect(programOf(patched) === programOf(source)).toBe(true);
  },
);

it("detects parentheses that change the meaning of an expression", () => {
  const defect = { name: "d", patches: [{ file: "f.ts", find: "a + b", replace: "0" }] };
  expect(programOf(applyPatches("f.ts", "x(a + b);", [defect]))).toBe(programOf("x(a + b);"));
  expect(programOf(applyPatches("f.ts", "2 * a + b;", [defect]))).not.toBe(programOf("2 * a + b;"));
});

const sum = (find: string): Defect => ({ name: `no ${find}`, patches: [{ file: "sum.ts", find, replace: "0" }] });

it("the error for a patch that can't be applied names its defect and file", () => {
  const patch = (...finds: string[]): string => applyPatches("sum.ts", "a + b + bc", finds.map(sum));
  expect(patch("a", "a")).toBe('(isPlanted("no a") ? (0) : (isPlanted("no a") ? (0) : (a))) + b + bc');
  expect(() => patch("d")).toThrow('"no d" no longer applies to sum.ts: "d" occurs nowhere');
  expect(() => patch("b")).toThrow('"no b" no longer applies to sum.ts: "b" occurs more than once');
  expect(() => patch("a + b", "b + bc")).toThrow("overlap in sum.ts");
});

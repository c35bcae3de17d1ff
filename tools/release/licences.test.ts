import { expect, test } from "vitest";
import { termsOf } from "./licences.ts";

test.for([
  ["MIT", ["MIT"], false],
  ["(Apache-2.0 AND BSD-3-Clause)", ["Apache-2.0", "BSD-3-Clause"], false],
  ["(MPL-2.0 OR Apache-2.0)", ["Apache-2.0"], false],
  ["(BSD-3-Clause OR GPL-2.0)", ["BSD-3-Clause"], false],
  ["MIT AND LGPL-3.0-or-later", ["MIT", "LGPL-3.0-or-later"], true],
] as const)("%s is used as %j", ([expression, licences, isCopyleft]) => {
  expect(termsOf("example", expression)).toEqual({ licences, isCopyleft });
});

test.for([
  undefined,
  "",
  "UNLICENSED",
  "SEE LICENSE IN LICENSE.md",
  "AGPL-3.0-only",
  "MIT AND GPL-3.0-only",
  "GPL-3.0-only AND (ISC OR MIT OR Zlib)",
])("the licence %j stops a release", (expression) => {
  expect(() => termsOf("example", expression)).toThrow("example has the unknown licence");
});

import { expect, test } from "vitest";
import { frameOfDrawing, isPostScript } from "./postscript.ts";

const box = "%%BoundingBox: -10 20 300.5 400\r";
const embedded = "%%BeginDocument: a\r%%BoundingBox: 0 0 5 5\r%%EndDocument\r";

test.each([
  ["drawing", `%!PS-Adobe-3.0 EPSF-3.0\r${box}${embedded}`, "-10 20 301 400"],
  ["a.eps", `%!PS-Adobe-3.0 EPSF-3.0\n%%BoundingBox: (atend)\n${embedded}%%Trailer\n${box}`, "-10 20 301 400"],
  ["a.EPS", `%!\n${box}`, "-10 20 301 400"],
  ["a.ai", `%!PS-Adobe-3.0\n${box}%AI5_FileFormat 3`, "-10 20 301 400"],
  ["letter.ps", `%!PS-Adobe-3.0\n${box}`, undefined],
  ["a.eps", "%!\n%%BoundingBox: 0 0 0 0\n", undefined],
  ["a.eps", "%!\n%%BoundingBox: (atend)\n", undefined],
])("%s with the content %j is cropped to %s", (name, program, corners) => {
  expect(frameOfDrawing(name, program, program)?.[0].match(/BoundingBox: (.*)/)?.[1]).toBe(corners);
});

test("a program from a printer driver is recognised", () => {
  expect(isPostScript(Uint8Array.from("\x04%!PS-Adobe-3.0", (character) => character.charCodeAt(0)))).toBe(true);
});

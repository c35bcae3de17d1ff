import { expect, test } from "vitest";
import { partsByType } from "./usage-parts.ts";

const extensions = [
  { extension: "pdf", bytes: 100n },
  { extension: "docx", bytes: 200n },
  { extension: "mp4", bytes: 100n },
  { extension: "bin", bytes: 50n },
];
const partsOf = (...given: Parameters<typeof partsByType>) =>
  partsByType(...given).map(({ name, bytes }) => `${name} ${bytes}`);

test("the segments add up to the total file size, even after files were deleted", () => {
  expect(partsOf(500, extensions)).toEqual(["Documents 300", "Videos 100", "Other and small files 100"]);
  expect(partsOf(200, extensions)).toEqual(["Documents 150", "Videos 50"]);
});

test("without a breakdown by type, all files form one segment", () => {
  expect(partsOf(500, undefined)).toEqual(["Files 500"]);
});

import { expect, test } from "vitest";
import { headingAnchors, resolvePath, targetOf } from "./relative-path.ts";

test("a link target is classified as an external URL, an anchor or a file", () => {
  for (const address of ["https://example.org/a.png", "//example.org/a.png", "mailto:a@example.org"])
    expect(targetOf(address)).toEqual({ kind: "external" });
  expect(targetOf("#gr%C3%BCn")).toEqual({ kind: "anchor", anchor: "grün" });
  expect(targetOf("img%5Ca%20b.png?raw=1#top")).toEqual({ kind: "file", path: "img/a b.png", anchor: "top" });
  expect(targetOf("100%.png")).toMatchObject({ path: "100%.png" });
});

test("a path is resolved from the document's folder, and cannot lead above the root", () => {
  expect(resolvePath(["a", "b"], "./../c//d.md")).toBe("/a/c/d.md");
  expect(resolvePath(["a"], "/d.md")).toBe("/d.md");
  expect(resolvePath(["a"], "../../d.md")).toBeUndefined();
});

test("headings have GitHub's anchors", () => {
  expect(headingAnchors(["What's new?", "Größe & Maß", "What's new"])).toEqual([
    "whats-new",
    "größe--maß",
    "whats-new-1",
  ]);
});

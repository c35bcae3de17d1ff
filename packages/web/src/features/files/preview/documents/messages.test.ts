import { expect, test } from "vitest";
import { isFrameMessage } from "./messages.ts";

test.each([
  { kind: "asset", id: 1, name: "cmaps/90ms-RKSJ-H.bcmap" },
  { kind: "read", id: 1, startByte: 0, endByte: 1 },
  { kind: "key", key: "Escape" },
  { kind: "link", url: "mailto:ada@example.org" },
])("the frame may send %j", (message) => expect(isFrameMessage(message)).toBe(true));

test.each([
  null,
  { kind: "error" },
  { kind: "toString" },
  { kind: "content", bytes: "text", isStale: false },
  { kind: "editable", warnings: ["toString"] },
  { kind: "layout", boxes: [null], turnCount: 0 },
  { kind: "layout", boxes: [], turnCount: 1e9 },
  { kind: "printed", page: 1, pageCount: 1, widthPt: "1pt } * { color: red", heightPt: 1, bytes: new ArrayBuffer(1) },
  ...["../../api/v1/a.b", "/a.js", "a.js?b", "%2e%2e/a.js", "//example.org"].map((name) => ({
    kind: "asset",
    id: 1,
    name,
  })),
  { kind: "read", id: 1, startByte: -1, endByte: 1 },
  { kind: "read", id: 1, startByte: 1, endByte: 1 },
  { kind: "key", key: "Delete" },
  ...["javascript:void 0", "data:text/html,a", "/trash", "https://"].map((url) => ({ kind: "link", url })),
  { kind: "shown", page: {}, pageCount: 1, scale: 1 },
  { kind: "failed", problem: "toString" },
  { kind: "found", matchNumber: {}, matchCount: 1, textlessPageCount: 0, isDone: true },
])("the web app ignores %j", (message) => expect(isFrameMessage(message)).toBe(false));

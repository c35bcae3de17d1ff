import { expect, test } from "vitest";
import { judge, type SyncOutcome } from "./judge.ts";

const tree = new Map([["a", "new"]]);
const sound: SyncOutcome = {
  saved: new Map(["draft", "old", "new"].map((content) => [content, content])),
  discarded: new Set(["draft", "old"]),
  acknowledged: new Set(["old", "new"]),
  server: tree,
  folders: new Map([["ann", tree]]),
  recoverable: new Set(["old"]),
};

test.each<[Partial<SyncOutcome>, readonly string[]]>([
  [{}, []],
  [{ recoverable: new Set() }, ["lost: old"]],
  [{ discarded: new Set(["old"]) }, ["lost: draft"]],
  [{ recoverable: new Set(["old", "torn"]) }, ["nobody saved the content torn"]],
  [{ folders: new Map([["ann", new Map([["a", "old"]])]]) }, ["ann and the server differ at a"]],
  [{ folders: new Map([["ann", new Map([...tree, ["b/", ""]])]]) }, ["ann and the server differ at b/"]],
])("the checker of the sync run, case %#", (change, violations) => {
  expect(judge({ ...sound, ...change })).toEqual(violations);
});

import { expect, inject, test } from "vitest";
import { comparePast, type Coverage } from "./compare-past.ts";

test("every past listing, path and version equals the snapshot, without anything that its reader cannot read now", () => {
  const coverage: Coverage = new Map();
  const count = inject("isSoak") ? 1000 : 8;
  for (let run = 0; run < count; run++) comparePast(inject("seed") * 1000 + run, coverage);
  // If nothing had been deleted, replaced or shared, the answers would be right trivially.
  const situations = [
    ...["moved", "deleted", "editor's deletion", "absent child", "not shared then", "cut path"],
    ...["Shared with me", "Team folders", "older version", "earlier version", "missing", "restricted"],
  ];
  expect(situations.filter((situation) => !coverage.has(situation))).toEqual([]);
});

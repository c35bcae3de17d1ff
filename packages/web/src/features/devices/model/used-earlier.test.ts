import { expect, test } from "vitest";
import { idsUsedEarlier } from "./used-earlier.ts";

test("a device that connected before a late list loaded does not count as connected earlier", () => {
  const used = [
    { appPasswordId: "old", createdAtMs: 1000n },
    { appPasswordId: "new", createdAtMs: 3000n },
  ];
  expect(idsUsedEarlier(used, { openedAtMs: 2000, isListLate: true })).toEqual(["old"]);
  expect(idsUsedEarlier(used, { openedAtMs: 2000, isListLate: false })).toEqual(["old", "new"]);
});

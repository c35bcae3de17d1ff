import { expect, inject, test } from "vitest";
import { compareWithModel } from "./random-commands.ts";

test("three people and the visitors of links get the answers of a plain model, whatever they do", () => {
  const counts = compareWithModel({ numRuns: inject("isSoak") ? 1000 : 50 });
  // If everything were refused, the two would agree trivially.
  const ofGuests = ["create", "write", "move", "copy", "trash", "restore", "share", "unshare", "unhide"];
  const wanted = [...ofGuests.map((kind) => `${kind} by guest: done`), "create by visitor: done"];
  expect(wanted.filter((label) => !counts.has(label))).toEqual([]);
});

test("so do people who lock what they work on", () => {
  const counts = compareWithModel({ numRuns: inject("isSoak") ? 1000 : 15 }, { hasLocks: true });
  const labels = [...counts.keys()];
  const wanted = [/^lock.*done/, /^lock.*locked/, /^(write|create|move|trash).*locked/];
  expect(wanted.filter((pattern) => !labels.some((label) => pattern.test(label)))).toEqual([]);
});

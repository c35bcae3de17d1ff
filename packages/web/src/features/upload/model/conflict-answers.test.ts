import { expect, test } from "vitest";
import { answerFor, answersFor } from "./conflict-answers.ts";

const free = { isLost: false, isLocked: false };
const locked = { ...free, isLocked: true };

test("Replace is offered unless all files are locked", () => {
  const offers = [[free], [locked], [locked, free]].map((files) => answersFor(files).map(({ value }) => value));
  expect(offers.map(String)).toEqual(["keepBoth,replace,skip", "keepBoth,skip", "keepBoth,replace,skip"]);
});

test("a locked file is never replaced, even if it is lost or Replace was chosen for all files", () => {
  expect([answerFor(free, "replace"), answerFor({ ...free, isLost: true }, undefined)]).toEqual(["replace", "replace"]);
  expect([answerFor(locked, "replace"), answerFor({ ...locked, isLost: true }, undefined)]).toEqual([
    "keepBoth",
    "keepBoth",
  ]);
  expect(answerFor(locked, "skip")).toBe("skip");
});

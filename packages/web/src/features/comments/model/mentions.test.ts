import { must } from "@holdfast/base";
import { expect, test } from "vitest";
import { completeMention, fitsMention, mentionedIds, splitAtMentions, typedMention } from "./mentions.ts";

const ada = { userId: 1, name: "Ada" };
const adaBerg = { userId: 2, name: "Ada Berg" };
const client = { userId: 3, name: "kim+web@example.org" };

test.each([
  ["@", ""],
  ["Ask @Ad", "Ad"],
  ["Ask (@Ada Be", "Ada Be"],
  ["@Ada @ki", "ki"],
  ['Ask "@Ad', "Ad"],
  ["@Ada,@ki", "ki"],
  ["请@李", "李"],
  ["@kim+web@exa", "kim+web@exa"],
  ["Write to kim@exa", undefined],
  ["@Ada ", undefined],
  ["@Ada Berg please", undefined],
])("the mention that is being typed in %j is %j", (text, query) => {
  expect(typedMention(text, text.length)?.query).toBe(query);
});

test("completing a mention keeps the text after the caret", () => {
  const text = "Ask @ad about it";
  const typed = must(typedMention(text, 7), "the caret is in a mention");
  expect(completeMention(text, typed, "Ada Berg")).toEqual({ text: "Ask @Ada Berg about it", caret: 14 });
});

test("only whole names count as mentions, and the longest name wins", () => {
  const parts = splitAtMentions("@Ada Berg, @Adam, x@Ada and @kim+web@example.org.", [ada, adaBerg, client]);
  expect(parts.map(({ text, mention }) => mention?.userId ?? text)).toEqual([2, ", @Adam, x@Ada and ", 3, "."]);
});

test("a mention needs no spaces in a script that has none", () => {
  expect(mentionedIds("请@Ada看一下", [ada])).toEqual([1]);
});

test.each([
  ["jose", true],
  ["MULLER", true],
  ["José Mü", true],
  ["jm@example", true],
  ["josh", false],
])("José Müller is suggested for %j: %s", (query, isSuggested) => {
  expect(fitsMention({ name: "José Müller", email: "jm@example.org" }, query)).toBe(isSuggested);
});

test("a person whose name was deleted from the text is not notified", () => {
  expect(mentionedIds("@Ada Berg and @Ada Berg", [ada, adaBerg, adaBerg, client])).toEqual([2]);
});

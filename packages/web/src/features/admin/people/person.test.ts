import { expect, test } from "vitest";
import { matching, quotaFromText, quotaToText, type Person } from "./person.ts";

const person = (name: string, email: string) => ({ name, email }) as Person;

test("people are found by parts of name and address, whatever the case and accents", () => {
  const people = [person("Zoë Müller", "zoe@example.org"), person("", "mueller@example.org")];
  const found = (text: string) => matching(people, text).map(({ email }) => email);
  expect([found("MULL zoe"), found("example"), found(" "), found("nobody")]).toEqual([
    ["zoe@example.org"],
    ["zoe@example.org", "mueller@example.org"],
    ["zoe@example.org", "mueller@example.org"],
    [],
  ]);
});

test("quotas are read and written in GB", () => {
  expect(["", "50", "0,5", "1.5", "0", "-1", "many"].map(quotaFromText)).toEqual([
    0,
    50e9,
    5e8,
    15e8,
    undefined,
    undefined,
    undefined,
  ]);
  for (const text of ["1,000", "0x10", "1e3"]) expect(quotaFromText(text)).toBeUndefined();
  for (const bytes of [0, 1, 5e8, 50e9, 123_456_789]) expect(quotaFromText(quotaToText(bytes))).toBe(bytes);
});

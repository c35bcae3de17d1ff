import { domainToASCII } from "node:url";
import fc from "fast-check";
import { expect, test } from "vitest";
import { emailKey, findByEmail, isSameEmail } from "./email.ts";

test("all spellings of an address have the same key", () => {
  const spellings = [" Jörg@MÜLLER.example ", "jo\u0308rg@mu\u0308ller.example", "jörg@XN--mller-kva.example"];
  expect(new Set(spellings.map(emailKey))).toEqual(new Set(["jörg@xn--mller-kva.example"]));
});

test.each([
  ["kai@straße.example", "kai@strasse.example"],
  ["kai@müller.example", "kai@muller.example"],
  ["kai@ｅxample.org", "kai@example.org"],
  ["kai@xn--example-.org", "kai@example.org"],
  ["müller@example.org", "xn--mller-kva@example.org"],
  ["mıke@example.org", "mike@example.org"],
])("%s and %s are different addresses", (left, right) => {
  expect(isSameEmail(left, right)).toBe(false);
});

test("domains are encoded as Node.js encodes them", () => {
  const label = fc.string({ unit: fc.constantFrom(...Array.from("abz09äßñжя例え𠮷")), minLength: 1, maxLength: 12 });
  fc.assert(
    fc.property(label, (name) => {
      expect(emailKey(`kai@${name}.example`)).toBe(`kai@${domainToASCII(`${name}.example`)}`);
    }),
  );
});

test("if two accounts have the same address, each is found only by its own spelling", () => {
  const accounts = [{ email: "kai@müller.example" }, { email: "kai@xn--mller-kva.example" }];
  for (const account of accounts) expect(findByEmail(accounts, account.email)).toBe(account);
  expect(findByEmail(accounts, "kai@mu\u0308ller.example")).toBeUndefined();
});

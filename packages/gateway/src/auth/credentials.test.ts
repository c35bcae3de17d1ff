import { expect, test } from "vitest";
import { checkEmail, checkPassword } from "./credentials.ts";

test("passwords and e-mail addresses are validated", () => {
  expect([checkPassword("1234567"), checkPassword("x".repeat(257))].every((problem) => problem !== undefined)).toBe(
    true,
  );
  expect([checkPassword("12345678"), checkPassword("🚀".repeat(8)), checkPassword("x".repeat(256))]).toEqual([
    undefined,
    undefined,
    undefined,
  ]);
  expect(
    ["", "ada", "@", "a@", "@b", "a b@c", "a@b@c", `${"x".repeat(260)}@b`].filter(
      (email) => checkEmail(email) === undefined,
    ),
  ).toEqual([]);
  expect(["a@b", " Ada@Example.org ", "jörg@exämple.de"].filter((email) => checkEmail(email) !== undefined)).toEqual(
    [],
  );
});

import { expect, test } from "vitest";
import { checkCommonPassword } from "./weak-passwords.ts";

const isRefused = (password: string): boolean =>
  checkCommonPassword(password, " Mirte.Terpstra@example.org") !== undefined;

test("easily guessed passwords are refused", () => {
  const listed = ["password", "12345678", "QwertyUiop", "ｐａｓｓｗｏｒｄ", "Password1!", "sunshine2026"];
  const own = ["Holdfast1", "mirte.terpstra", "mirte.terpstra@example.org"];
  expect([...listed, ...own, "ääääääää", "x7-x7-x7-"].filter((password) => !isRefused(password))).toEqual([]);
});

test("passphrases and random passwords are accepted, even if they contain a common word", () => {
  const passwords = ["a long password", "correct horse", "password of the attic", "kT9v-Qz2x", "80417395526"];
  expect(passwords.filter(isRefused)).toEqual([]);
});

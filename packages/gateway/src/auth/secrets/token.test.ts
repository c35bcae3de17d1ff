import { createSeededRandom } from "@holdfast/runtime/sim";
import fc from "fast-check";
import { expect, test } from "vitest";
import { isTokenShaped, newAppPassword, newToken, plainAppPassword, tokenSha256 } from "./token.ts";

test("a token is its random bytes in base64url", () => {
  fc.assert(
    fc.property(fc.uint8Array({ minLength: 32, maxLength: 32 }), (bytes) => {
      const token = newToken({ fraction: () => 0, bytes: () => bytes });
      expect(token).toBe(Buffer.from(bytes).toString("base64url"));
      expect(isTokenShaped(token)).toBe(true);
    }),
  );
});

test("two tokens differ, and so do their hashes", () => {
  const random = createSeededRandom(1);
  const [left, right] = [newToken(random), newToken(random)];
  expect(left).not.toBe(right);
  expect(tokenSha256(left)).not.toEqual(tokenSha256(right));
  expect(tokenSha256(left)).toHaveLength(32);
});

test("an app password is the same however it is typed, and differs from tokens", () => {
  const random = createSeededRandom(2);
  const password = newAppPassword(random);
  const plain = plainAppPassword(password);
  expect(plain).toMatch(/^hf[a-z2-7]{32}$/);
  expect(plainAppPassword(` ${password.toUpperCase().replaceAll("-", " ")}`)).toBe(plain);
  expect(plainAppPassword(newToken(random))).toBeUndefined();
  expect(isTokenShaped(password)).toBe(false);
  expect(plainAppPassword("correct horse")).toBeUndefined();
});

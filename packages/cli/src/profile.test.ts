import { expect, test } from "vitest";
import { serverAddress } from "./profile.ts";

test.each([
  ["http://127.0.0.1:8080/", "http://127.0.0.1:8080"],
  ["https://example.org/drive/", "https://example.org/drive"],
  ["127.0.0.1:8080", "http://127.0.0.1:8080"],
  ["localhost:8080/", "http://localhost:8080"],
  ["[::1]:8080", "http://[::1]:8080"],
  ["drive.example.org", "https://drive.example.org"],
  ["example.org/drive", "https://example.org/drive"],
])("%s is %s", (typed, address) => expect(serverAddress(typed)).toBe(address));

test.each(["", "ftp://example.org", "two words", "mailto:ada@example.org", "http://"])("%j is refused", (typed) =>
  expect(() => serverAddress(typed)).toThrow("is not a valid server URL"),
);

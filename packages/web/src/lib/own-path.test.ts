import { expect, it } from "vitest";
import { isOwnPath } from "./own-path.ts";

it.each(["/", "/f/12?preview=3"])("accepts the path %j", (path) => {
  expect(isOwnPath(path)).toBe(true);
});

it.each(["https://other.example", "//other.example", "/\\other.example", "/\t/other.example", "/\r\n\\other.example"])(
  "rejects %j, which leads to another site",
  (target) => {
    expect(isOwnPath(target)).toBe(false);
  },
);

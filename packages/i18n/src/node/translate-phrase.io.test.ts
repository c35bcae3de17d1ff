import { phrase } from "@holdfast/base";
import { expect, test } from "vitest";
import { translatePhrase } from "./translate-phrase.ts";

test("writes sizes in the number format of the language, and leaves names unchanged", () => {
  const message = phrase("{name}: {needed} / {free}", { name: "5.5 MB", needed: "5.5 MB", free: "5,499,999 bytes" });
  expect(translatePhrase(message, "de")).toBe("5.5 MB: 5,5 MB / 5.499.999 B");
  expect(translatePhrase(message, "en")).toBe("5.5 MB: 5.5 MB / 5,499,999 bytes");
});

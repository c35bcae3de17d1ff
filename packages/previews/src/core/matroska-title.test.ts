import { expect, test } from "vitest";
import { matroskaTitle } from "./matroska-title.ts";

const film = (lengths: readonly number[], title: string): Uint8Array =>
  Buffer.concat([
    Buffer.from("1a45dfa3847ba90000" + "1549a966a0" + "7ba9", "hex"),
    Buffer.from(lengths),
    Buffer.from(title),
  ]);

test("reads a title of any length, and handles a missing title", () => {
  const read = (bytes: Uint8Array): string => Buffer.from(matroskaTitle(bytes) ?? []).toString();
  expect(read(film([0x80 + 9], "Fjörður"))).toBe("Fjörður");
  expect(read(film([0x40, 200], "x".repeat(300)))).toBe("x".repeat(200));
  expect(matroskaTitle(Buffer.from("1549a966a0", "hex"))).toBeUndefined();
});

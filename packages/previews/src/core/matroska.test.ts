import { expect, test } from "vitest";
import { matroskaTitle } from "./matroska.ts";

/** Encodes an element in hex, with a length of two bytes. */
const element = (id: string, content: string): string => id + (0x4000 + content.length / 2).toString(16) + content;
const hexOf = (text: string): string => Buffer.from(text).toString("hex");

/** Builds a video whose segment has an unknown length, and whose seek index mentions the id of "Info". */
function film(info: string, frames = ""): Uint8Array {
  const seekHead = element("114d9b74", element("4dbb", element("53ab", "1549a966")));
  const segment = `1853806701ffffffffffffff${seekHead}${element("1549a966", info)}${element("1f43b675", frames)}`;
  return Buffer.from(element("1a45dfa3", "7ba90000") + segment, "hex");
}

test("reads a title of any length", () => {
  const read = (bytes: Uint8Array): string => Buffer.from(matroskaTitle(bytes) ?? []).toString();
  expect(read(film(`7ba989${hexOf("Fjörður")}`))).toBe("Fjörður");
  expect(read(film(element("2ad7b1", "0f4240") + element("7ba9", hexOf("x".repeat(200)))))).toBe("x".repeat(200));
});

test("does not mistake other data for a title", () => {
  expect(matroskaTitle(film("", "7ba98141"))).toBeUndefined();
  expect(matroskaTitle(film(element("73a4", "7ba98141")))).toBeUndefined();
  expect(matroskaTitle(new Uint8Array(16))).toBeUndefined();
});

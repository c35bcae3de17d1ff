import { crc32 } from "node:zlib";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { combineCrc32, crc32OfSmall } from "./crc32.ts";

describe("crc32", () => {
  it("matches zlib", () => {
    fc.assert(fc.property(fc.uint8Array({ maxLength: 300 }), (bytes) => crc32OfSmall(bytes) === crc32(bytes)));
  });

  it("of combined pieces equals that of the whole", () => {
    fc.assert(
      fc.property(fc.array(fc.uint8Array({ maxLength: 50 })), (pieces) => {
        const parts = pieces.map((piece) => ({ crc32: crc32(piece), lengthBytes: piece.length }));
        expect(combineCrc32(parts)).toBe(crc32(Buffer.concat(pieces)));
      }),
    );
  });

  it("works beyond 4 GiB", () => {
    const mebibyte = { crc32: crc32(new Uint8Array(2 ** 20)), lengthBytes: 2 ** 20 };
    const gibibyte = { crc32: combineCrc32(Array.from({ length: 1024 }, () => mebibyte)), lengthBytes: 2 ** 30 };
    const whole = combineCrc32(Array.from({ length: 5 }, () => gibibyte));
    expect(whole).toBe(combineCrc32(Array.from({ length: 5 * 1024 }, () => mebibyte)));
    expect(
      combineCrc32([
        { crc32: 0, lengthBytes: 0 },
        { crc32: whole, lengthBytes: 5 * 2 ** 30 },
      ]),
    ).toBe(whole);
  });
});

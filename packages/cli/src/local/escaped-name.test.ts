import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { displayPath, escapeName, escapeNameWhole, safeLocalName, unescapeName } from "./escaped-name.ts";

/** Random bytes that often form escapes and invalid UTF-8, but never characters with several Unicode forms. */
const bytes = [0x0a, 0x2e, 0x37, 0x41, 0x46, 0x7f, 0x85, 0x9b, 0xa9, 0xc2, 0xc3, 0xe2, 0xff];
const anyName = fc
  .array(fc.oneof(fc.constant([0xe2, 0x80, 0x9b]), fc.constantFrom(...bytes.map((byte) => [byte]))), { minLength: 1 })
  .map((parts) => Buffer.from(parts.flat()))
  .filter((name) => !/^\.\.?$/.test(name.toString()));

describe("names that the server does not accept", () => {
  it.each([
    [Buffer.from("plain é 🎈.txt"), "plain é 🎈.txt"],
    [Buffer.from([0x61, 0xff]), "a‛FF"],
    [Buffer.from("two\nlines"), "two‛0Alines"],
    [Buffer.from("‛FF"), "‛E2‛80‛9BFF"],
    [Buffer.from("‛tis"), "‛tis"],
  ])("%j becomes %s and comes back", (local, name) => {
    expect(escapeName(local)).toBe(name);
    expect(unescapeName(name)).toEqual(local);
  });

  it("are restored byte for byte", () => {
    fc.assert(
      fc.property(anyName, (local) => {
        const name = escapeName(local);
        expect(name).not.toMatch(/[\p{Cc}\u2028\u2029/]/u);
        expect(name.isWellFormed() && name.normalize("NFC") === name).toBe(true);
        expect(unescapeName(name)).toEqual(local);
        expect(unescapeName(escapeNameWhole(local))).toEqual(local);
      }),
      { numRuns: 2000 },
    );
  });

  it("are equal in all Unicode forms, unless they are escaped", () => {
    const decomposed = Buffer.from("Cafe\u0301");
    expect(escapeName(decomposed)).toBe("Caf\u00e9");
    expect(escapeNameWhole(decomposed)).toBe("Cafe‛CC‛81");
    expect(unescapeName("Cafe‛CC‛81")).toEqual(decomposed);
  });

  it("never lead out of a folder", () => {
    fc.assert(
      fc.property(fc.string({ unit: fc.constantFrom("‛2F", "‛2E", "‛00", "‛", "a", ".") }), (name) => {
        const local = unescapeName(name);
        expect(local.includes(0x2f) || local.includes(0)).toBe(false);
        if (name !== "." && name !== "..") expect(local.toString()).not.toMatch(/^\.\.?$/);
      }),
    );
  });

  it("are printed without control characters", () => {
    expect(displayPath(Buffer.from("/home/\u001b[2J/x"))).toBe("/home/‛1B[2J/x");
  });
});

it("a name from the server cannot lead out of the target folder", () => {
  for (const name of ["../x", "..", ".", "", "a/b"])
    expect(() => safeLocalName(name)).toThrow("points outside the target");
  expect(safeLocalName("..x").toString()).toBe("..x");
});

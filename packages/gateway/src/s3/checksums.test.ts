import fc from "fast-check";
import { expect, test } from "vitest";
import { checksumOf, combineCrcs, compositeChecksum } from "./checksums.ts";

test.each([
  ["CRC32", "cbf43926"],
  ["CRC32C", "e3069283"],
  ["CRC64NVME", "ae8b14860a799888"],
  ["MD5", "25f9e794323b453885f5181f1b624d0b"],
  ["SHA1", "f7c3bc1d808e0473"],
  ["SHA256", "15e2b0d3c33891eb"],
  ["SHA512", "d9e6762dd1c8eaf6"],
  ["XXHASH64", "8cb841db40e6ae83"],
  ["XXHASH3", "72dcb18b67a17dff"],
  ["XXHASH128", "33119477ede5dcd5e9716427681d5860"],
] as const)("%s of 123456789, also from an instance that was used before", async (algorithm, start) => {
  for (let count = 0; count < 2; count++) {
    const value = await checksumOf(algorithm, Buffer.from("123456789"));
    expect(Buffer.from(value, "base64").toString("hex").slice(0, start.length)).toBe(start);
  }
});

test("the CRCs of parts combine to the CRC of the whole object", async () => {
  const algorithms = fc.constantFrom("CRC32", "CRC32C", "CRC64NVME");
  const property = fc.asyncProperty(algorithms, fc.array(fc.uint8Array({ maxLength: 300 })), async (algorithm, all) => {
    const parts = all.map(async (bytes) => ({ value: await checksumOf(algorithm, bytes), lengthBytes: bytes.length }));
    expect(combineCrcs(algorithm, await Promise.all(parts))).toBe(await checksumOf(algorithm, Buffer.concat(all)));
  });
  await fc.assert(property, { numRuns: 30 });
});

test("a composite checksum is the checksum of the parts' checksums, followed by the part count", async () => {
  expect(await compositeChecksum("CRC32", [btoa("1234"), btoa("56789")])).toBe("y/Q5Jg==-2");
});

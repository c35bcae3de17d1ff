import { crc32 } from "node:zlib";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { ZipLayout, type ZipEntry, type ZipPiece } from "./zip-layout.ts";

const contents = [Buffer.from("hello"), Buffer.from(""), Buffer.from("a".repeat(300))];
const entries: readonly ZipEntry[] = [
  { path: "Ordner/", sizeBytes: 0, crc32: 0, modifiedAtS: 1_700_000_000 },
  ...contents.map((content, index) => ({
    path: `Ordner/größe ${index}.txt`,
    sizeBytes: content.length,
    crc32: crc32(content),
    modifiedAtS: [1_700_000_000, 0, 3_000_000_000][index] ?? 0,
  })),
];

function bytesOf(pieces: Iterable<ZipPiece>): Buffer {
  const parts = [...pieces].map((piece) => {
    if (piece.kind === "bytes") return piece.bytes;
    const { offsetBytes, lengthBytes } = piece.range;
    return contents[piece.entryIndex - 1]?.subarray(offsetBytes, offsetBytes + lengthBytes) ?? Buffer.alloc(0);
  });
  return Buffer.concat(parts);
}

describe("ZipLayout", () => {
  const layout = new ZipLayout(entries);
  const whole = bytesOf(layout.pieces({ offsetBytes: 0, lengthBytes: layout.sizeBytes }));

  it("knows its length without reading a file", () => {
    expect(whole.length).toBe(layout.sizeBytes);
    // The expected size is the sum of both headers of each entry (with name and time), the contents and the end record.
    const headers = entries.reduce((sum, { path, modifiedAtS }) => {
      const timeBytes = modifiedAtS > 0x7fffffff ? 0 : 9;
      return sum + 30 + 46 + 2 * (Buffer.byteLength(path) + timeBytes);
    }, 0);
    expect(layout.sizeBytes).toBe(headers + 305 + 22);
  });

  it("returns the same bytes for any range as the whole zip has", () => {
    const position = fc.nat(layout.sizeBytes);
    fc.assert(
      fc.property(position, position, (one, other) => {
        const [from, to] = [Math.min(one, other), Math.max(one, other)];
        const range = bytesOf(layout.pieces({ offsetBytes: from, lengthBytes: to - from }));
        expect(range.equals(whole.subarray(from, to))).toBe(true);
      }),
    );
  });

  it("uses Zip64 fields only where they are needed", () => {
    const large = { path: "large", sizeBytes: 5 * 2 ** 30, crc32: 7, modifiedAtS: 0 };
    const behind = { path: "behind", sizeBytes: 1, crc32: 8, modifiedAtS: 0 };
    const zip = new ZipLayout([large, behind]);
    // Zip64 adds 20 bytes to the large file's local header and 20 bytes to its central header. The file that starts
    // beyond 4 GiB needs 12 more bytes for its offset. The Zip64 end records take the remaining 76 bytes.
    const plain = 2 * (30 + 46) + 2 * ("large".length + "behind".length) + 4 * 9 + 22;
    expect(zip.sizeBytes).toBe(5 * 2 ** 30 + 1 + plain + 20 + 20 + 12 + 76);
    const [first] = zip.pieces({ offsetBytes: 0, lengthBytes: 30 });
    expect(first?.kind === "bytes" && Buffer.from(first.bytes).readUInt32LE(22)).toBe(0xffffffff);
    const many = new ZipLayout(Array.from({ length: 65_534 }, (_, index) => ({ ...behind, path: `${index}` })));
    const more = new ZipLayout(Array.from({ length: 65_535 }, (_, index) => ({ ...behind, path: `${index}` })));
    expect(more.sizeBytes - many.sizeBytes).toBe(30 + 46 + 2 * (5 + 9) + 1 + 76);
  });
});

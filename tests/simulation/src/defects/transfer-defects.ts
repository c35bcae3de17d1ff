import type { Defect } from "@holdfast/tests-defects";

/** Planted defects that show only if data is damaged on its way to a node, which the simulator's faults never do. */
export const transferDefects: readonly Defect[] = [
  {
    name: "crcUnchecked",
    patches: [
      {
        file: "packages/chunkserver/src/store/file-chunk-write.ts",
        find: "crc32OfTable(table, this.#chunk.lengthBytes) !== stated.crc32",
        replace: "false",
      },
    ],
  },
];

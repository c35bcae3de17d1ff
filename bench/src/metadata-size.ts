import { randomBytes } from "node:crypto";
import { mkdtempDisposable } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { openLevelStore } from "@holdfast/runtime/node";
import type { Measurement } from "./measurement.ts";
import { concurrently } from "./small-files.ts";
import { buildsOf, startHoldfast } from "./versus-stores.ts";

/** The outcomes of requests and the event log stop growing (docs/formats/projections.md). */
const boundedTags = [0x10, 0x11, 0x60];

/** Rows, and their bytes before compression, that a master keeps for each file of 16 KiB from 16 clients. */
export async function measureMetadataSize(
  against: readonly string[],
  fileCount: number,
): Promise<readonly Measurement[]> {
  const measurements: Measurement[] = [];
  for (const { name, checkout } of buildsOf(against)) {
    await using folder = await mkdtempDisposable(path.join(tmpdir(), "holdfast-metadata-"));
    await using running = new AsyncDisposableStack();
    const cluster = await startHoldfast(name, checkout, folder.path, running);
    await concurrently(
      fileCount,
      async (number) => void (await cluster.put(`file-${number}.jpg`, randomBytes(16_384))),
    );
    await running.disposeAsync();
    const store = await openLevelStore(path.join(folder.path, "data/master-1/projections"));
    const rowSizes: number[] = [];
    for await (const [key, value] of store.range({}))
      if (!boundedTags.includes(key[0] ?? 0)) rowSizes.push(key.length + value.length);
    await store.close();
    const bytes = rowSizes.reduce((sum, sizeBytes) => sum + sizeBytes, 0);
    measurements.push({
      what: `metadata of a file: ${name}`,
      value: Math.round(bytes / fileCount),
      unit: "bytes",
      detail: `${(rowSizes.length / fileCount).toFixed(2)} rows`,
    });
  }
  return measurements;
}

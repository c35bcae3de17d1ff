import { mkdtempDisposable, readdir, stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import type { KeyValueChange } from "@holdfast/runtime";
import { openLevelStore } from "@holdfast/runtime/node";
import type { Measurement } from "../measurement.ts";
import { forEachItem } from "./connection.ts";
import { newContent } from "./content.ts";
import { buildOf, startHoldfast, thisBuild } from "./holdfast.ts";

/**
 * The tables for request outcomes, node digests, the event log and the ledgers have a bounded size
 * (docs/reference/formats/projections.md).
 */
const boundedTags = [0x10, 0x11, 0x25, 0x60, 0x62, 0x64];

/** Measures how many rows, and how many bytes on disk, a master stores per file when 16 clients upload 16 KiB files. */
export async function measureMetadataSize(
  against: readonly string[],
  fileCount: number,
): Promise<readonly Measurement[]> {
  const measurements: Measurement[] = [];
  for (const build of [thisBuild, ...against.map(buildOf)]) {
    await using folder = await mkdtempDisposable(path.join(tmpdir(), "holdfast-metadata-"));
    await using running = new AsyncDisposableStack();
    const layout = { network: undefined, hasProcesses: false, protocol: "http" } as const;
    const cluster = await startHoldfast(build, layout, { folder: folder.path, cleanup: running });
    const names = Array.from({ length: fileCount }, (_, number) => `file-${number}.jpg`);
    await forEachItem(cluster.origins, 16, names, (connection, name) =>
      cluster.api.upload(connection, "", name, newContent(16_384)),
    );
    await running.disposeAsync();
    const store = await openLevelStore(path.join(folder.path, "data/master-1/projections"));
    const rows: KeyValueChange[] = [];
    for await (const [key, value] of store.range({})) if (!boundedTags.includes(key[0] ?? 0)) rows.push({ key, value });
    await store.close();
    const plainBytes = rows.reduce((sum, { key, value }) => sum + key.length + (value?.length ?? 0), 0);
    measurements.push({
      what: `metadata of a file: ${build.name}`,
      value: Math.round((await bytesOnDisk(rows, path.join(folder.path, "rows"))) / fileCount),
      unit: "bytes",
      detail: `${(rows.length / fileCount).toFixed(2)} rows; ${Math.round(plainBytes / fileCount)} bytes before compression`,
    });
  }
  return measurements;
}

/** The size of LevelDB's tables with just these rows, as after a full compaction. */
async function bytesOnDisk(rows: readonly KeyValueChange[], folder: string): Promise<number> {
  const store = await openLevelStore(folder);
  await store.write(rows, { isDurable: true });
  await store.close();
  // Opening turns LevelDB's own log into tables.
  await (await openLevelStore(folder)).close();
  const tables = (await readdir(folder)).filter((file) => file.endsWith(".ldb"));
  const found = await Promise.all(tables.map((file) => stat(path.join(folder, file))));
  return found.reduce((sum, { size }) => sum + size, 0);
}

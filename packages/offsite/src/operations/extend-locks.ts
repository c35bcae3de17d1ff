import { sumOf } from "@holdfast/base";
import type { StoredObject } from "../chunk-index/chunk-index.ts";
import { objectName, snapshotName } from "../format/names.ts";
import { readSnapshotFile } from "../format/snapshot-files.ts";
import type { OnProgress } from "../repository.ts";
import { requestAll } from "../request-all.ts";
import { configNames } from "../target.ts";
import type { RepositoryContext } from "./context.ts";
import { StreamReader } from "./read-stream.ts";

/** A lock is extended by this much more than is needed, so that most runs only have to read it. */
const spareFraction = 0.25;

/**
 * Implements `Repository.extendLocks`. A bucket's default retention begins when a file is uploaded, so a new snapshot
 * would otherwise depend on old files that anyone with the credentials can delete.
 */
export async function extendLocks(
  context: RepositoryContext,
  snapshotId: string,
  onProgress: OnProgress | undefined,
): Promise<void> {
  const { store, inventory } = context;
  const { locks } = store.options.target;
  const options = { signal: store.options.signal };
  const wanted = await locks?.read(snapshotName(snapshotId), options);
  if (locks === undefined || wanted === undefined) return;
  const spareMs = Math.max(0, wanted.untilMs - store.ports.clock.wallMs()) * spareFraction;

  await inventory.refresh();
  const objects = new Set<StoredObject>();
  await new StreamReader(context).forEachNeeded(await readSnapshotFile(store, snapshotId), (chunkId) => {
    const [best] = inventory.index.copiesOf(chunkId);
    if (best !== undefined) objects.add(best.object);
  });
  const files = [
    ...configNames.map((name) => ({ name, sizeBytes: 0 })),
    ...(await store.list("keys")),
    ...(await store.list("parts")).filter(({ id }) => id === snapshotId),
    ...Array.from(objects, ({ id, sizeBytes }) => ({ name: objectName(id), sizeBytes })),
  ];
  const totalBytes = sumOf(files, ({ sizeBytes }) => sizeBytes);
  let doneBytes = 0;
  await requestAll(files, async ({ name, sizeBytes }) => {
    const lock = await locks.read(name, options);
    // S3 refuses to change the mode of a lock that is still in force.
    const mode = lock?.mode ?? wanted.mode;
    if ((lock?.untilMs ?? 0) < wanted.untilMs)
      await locks.write(name, { mode, untilMs: wanted.untilMs + spareMs }, options);
    onProgress?.({ doneBytes: (doneBytes += sizeBytes), totalBytes });
  });
}

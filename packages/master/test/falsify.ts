import { must } from "@holdfast/base";
import { tablesOf } from "@holdfast/domain/store";
import { WriteBuffer } from "@holdfast/domain/testing/write-buffer";
import { entryTable } from "@holdfast/domain/tree";
import { CheckedStore } from "../src/application/checked-store.ts";
import type { SimMasters } from "./sim-masters.ts";

/**
 * Changes a folder's child count on one stopped master in a way that the master's own checks cannot detect. This
 * simulates a bug, or damage from before the tables had a digest.
 */
export async function falsify(cluster: SimMasters, id: number, folderId: number): Promise<void> {
  const raw = cluster.world.machine(`master-${id}`).store("/data/projections").open();
  const store = await CheckedStore.open(raw, {
    random: cluster.world.random,
    isDigestRequired: true,
    onDamage: () => undefined,
  });
  const buffer = new WriteBuffer(store);
  const folder = must(tablesOf(buffer).get(entryTable, [folderId]), "the folder is there");
  tablesOf(buffer).set(entryTable, [folderId], { ...folder, childCount: folder.childCount + 1 });
  await store.write(buffer.changes(), { isDurable: true });
  await store.close();
}

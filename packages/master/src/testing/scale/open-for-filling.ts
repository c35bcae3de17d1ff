import { assert } from "@holdfast/base";
import type { KeyValueStore } from "@holdfast/runtime";
import { createNodeRandom, openLevelStore, type LevelStoreOptions } from "@holdfast/runtime/node";
import { CheckedStore } from "../../application/checked-store.ts";

/** Opens a stopped master's tables in such a way that the master will not mistake the added rows for damage. */
export async function openForFilling(folder: string, options?: LevelStoreOptions): Promise<KeyValueStore> {
  return CheckedStore.open(await openLevelStore(folder, options), {
    random: createNodeRandom(),
    isDigestRequired: false,
    onDamage: (reason) => assert(false, reason),
  });
}

import type { Inventory } from "../chunk-index/inventory.ts";
import type { Store } from "../format/store.ts";

/** What the operations on one open repository share. */
export interface RepositoryContext {
  readonly store: Store;
  readonly inventory: Inventory;
  /** The size at which an object is complete. */
  readonly objectBytes: number;
}

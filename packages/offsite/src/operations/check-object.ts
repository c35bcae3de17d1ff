import type { StoredObject } from "../chunk-index/chunk-index.ts";
import { objectName } from "../format/names.ts";
import { readIndex } from "../format/object.ts";
import type { RepositoryContext } from "./context.ts";
import { readCopies } from "./read-chunks.ts";

/** The result of reading a whole object. A list has the positions of the damaged chunks, and may be empty. */
export type ObjectCheck = "intact" | "missing" | readonly number[];

/** Reads and authenticates every byte of an object. */
export async function checkObject(context: RepositoryContext, object: StoredObject): Promise<ObjectCheck> {
  const { store, inventory } = context;
  await store.dropCacheOfFile(objectName(object.id));
  const positions: number[] = [];
  for await (const { copy, content } of readCopies(context, inventory.index.copiesIn(object))) {
    if (content === "missing") return content;
    if (content === "damaged") positions.push(copy.entry - object.firstEntry);
  }
  const indexes = [await readIndex(store, object, "first"), await readIndex(store, object, "last")];
  if (indexes.includes("missing")) return "missing";
  const isWhole = object.sizeBytes === object.expectedBytes && !indexes.includes("damaged");
  return isWhole && positions.length === 0 ? "intact" : positions;
}

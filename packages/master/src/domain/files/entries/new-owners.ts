import { idPart } from "../../store/key-codec.ts";
import { orderedFamily, orderedPage, type OrderedSet } from "../../store/ordered-index.ts";
import { defineTable, type TableReader } from "../../store/tables.ts";
import { idAtEnd } from "../../store/time-key.ts";
import { record, uint } from "../../store/value-codec.ts";
import type { EntryRecord } from "./entry-record.ts";

/**
 * Who has the files of a removed account; key: the removed account. Its entries keep their `ownerId`, because there may
 * be any number of them, so ask `ownerOf` whose they are.
 */
export const newOwnerTable = defineTable({
  name: "heir",
  tag: 0x58,
  keyParts: [idPart],
  value: record<{ readonly heirId: number }>({ heirId: uint }),
});

/** Removed accounts whose files an account has; keys by `idKey`. */
export function inheritedSet(heirId: number): OrderedSet {
  return { family: orderedFamily.inherited, group: heirId };
}

/** Removed accounts whose trash still holds something for the new owner; keys by `idKey`. */
export const adoptingSet: OrderedSet = { family: orderedFamily.adopting, group: 0 };

/** The account to which an entry belongs. */
export function ownerOf(tables: TableReader, { ownerId }: Pick<EntryRecord, "ownerId">): number {
  let id = ownerId;
  for (
    let newOwner = tables.get(newOwnerTable, [id]);
    newOwner !== undefined;
    newOwner = tables.get(newOwnerTable, [id])
  )
    id = newOwner.heirId;
  return id;
}

/** An account, and the removed ones whose files it has: each `ownerId` that its entries can have. */
export function* ownersOf(tables: TableReader, userId: number): Generator<number, void, undefined> {
  yield userId;
  for (const key of orderedPage(tables, inheritedSet(userId), { offset: 0, limit: Infinity }))
    yield* ownersOf(tables, idAtEnd(key));
}

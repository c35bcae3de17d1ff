/** Applies the events of shares to the tables. */
import { includesRole } from "@holdfast/base";
import type { EventOf } from "../../kernel/events.ts";
import type { EvolveContext } from "../../kernel/evolve-context.ts";
import { addToCounter } from "../../kernel/state.ts";
import { currentEpoch } from "../../kernel/suspension.ts";
import { orderedCount, orderedHas, orderedInsert, orderedRemove } from "../../store/ordered-index.ts";
import type { Tables } from "../../store/tables.ts";
import { idKey } from "../../store/time-key.ts";
import { setShareAlbums } from "../../tree/access/evolve-collections.ts";
import { rememberShare } from "../../tree/access/share-history.ts";
import { countSharing } from "../../tree/access/share-indexes.ts";
import {
  goneEntriesSet,
  goneGranteesSet,
  granteesSet,
  hiddenSharesTable,
  receivedSet,
  shareCounter,
  shareTable,
} from "../../tree/access/shares.ts";
import { entryTable } from "../../tree/entries/entries.ts";
import { entryOf } from "../../tree/evolve-entries.ts";
import { expiryFields, storeShare } from "./ending-shares.ts";

/** Adds or changes a share. If the grantee had hidden the entry, a new share makes it visible again. */
export function evolveShareSet(tables: Tables, event: EventOf<"shareSet">, context: EvolveContext): void {
  const { entryId, granteeId, role, userId, alias, expiresAtMs, isByEditor, message } = event;
  setShareAlbums(tables, { entryId, granteeId, albumIds: [] });
  const present = tables.get(shareTable, [entryId, granteeId]);
  const aliasedName = alias === "" ? "" : entryOf(tables, entryId).name;
  // A user who confirms or raises the role becomes the grantor of the share. Lowering the role keeps the grantor.
  const isGranted = includesRole(role, present?.role ?? 0);
  storeShare(tables, event, {
    grantedById: userId,
    atMs: context.atMs,
    alias,
    aliasedName,
    ...present,
    role,
    isByEditor,
    ...(expiresAtMs !== undefined && expiryFields(expiresAtMs, context.atMs)),
    ...(message !== undefined && { message: { senderId: userId, text: message } }),
    // A manager takes over an editor's guest share with any change, so that the editor cannot reverse that change.
    ...(present?.isByEditor === true && { grantedById: userId }),
    ...(isGranted && { grantedById: userId, accessEpoch: currentEpoch(tables) }),
  });
  countSharing(tables, entryId, { shares: present === undefined ? 1 : 0 }, context);
  if (present !== undefined) return;
  orderedInsert(tables, granteesSet(entryId), idKey(granteeId));
  orderedInsert(tables, receivedSet(granteeId), idKey(entryId));
  addToCounter(tables, shareCounter, 1);
  // The entry is removed from the hidden list explicitly. `hiddenFor` only compares times, so it would miss a share
  // that was added in the same millisecond in which the entry was hidden.
  if (tables.get(hiddenSharesTable, [granteeId])?.entries.some((one) => one.entryId === entryId) === true)
    evolveShareHidden(tables, { userId: granteeId, entryId, isHidden: false }, context);
}

/** Deletes a share. Its entry or its grantee may have been deleted already. */
export function evolveShareRemoved(tables: Tables, event: EventOf<"shareRemoved">, context: EvolveContext): void {
  const { entryId, granteeId } = event;
  setShareAlbums(tables, { entryId, granteeId, albumIds: [] });
  const share = tables.get(shareTable, [entryId, granteeId]);
  if (share !== undefined) rememberShare(tables, event, share, context);
  storeShare(tables, event, undefined);
  orderedRemove(tables, granteesSet(entryId), idKey(granteeId));
  orderedRemove(tables, receivedSet(granteeId), idKey(entryId));
  addToCounter(tables, shareCounter, -1);
  if (orderedCount(tables, receivedSet(granteeId)) === 0) orderedRemove(tables, goneGranteesSet, idKey(granteeId));
  if (!orderedHas(tables, goneEntriesSet, idKey(entryId))) countSharing(tables, entryId, { shares: -1 }, context);
  else if (orderedCount(tables, granteesSet(entryId)) === 0) orderedRemove(tables, goneEntriesSet, idKey(entryId));
}

/**
 * Hides or unhides an entry for a person. Entries that are no longer shared are dropped from the person's hidden list.
 */
export function evolveShareHidden(
  tables: Tables,
  { userId, entryId, isHidden }: Omit<EventOf<"shareHidden">, "kind">,
  { atMs }: EvolveContext,
): void {
  const others = (tables.get(hiddenSharesTable, [userId])?.entries ?? []).filter(
    (one) => one.entryId !== entryId && tables.get(entryTable, [one.entryId])?.shareCount !== undefined,
  );
  const entries = isHidden ? [...others, { entryId, atMs }] : others;
  if (entries.length === 0) tables.delete(hiddenSharesTable, [userId]);
  else tables.set(hiddenSharesTable, [userId], { entries });
}

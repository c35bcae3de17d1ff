/** Updates a backup's accounts, credentials, shares and links to match the recovery records (ADR 80). */
import { equalBytes, toHex } from "@holdfast/base";
import { copiedPrefixes } from "@holdfast/domain";
import { decideAdoptTrash, hasFiles } from "@holdfast/domain/accounts";
import {
  batchCostMax,
  groupTable,
  personOf,
  profileOf,
  userByEmailTable,
  usersTable,
  type DomainEvent,
  type UserRecord,
} from "@holdfast/domain/kernel";
import { endOffer, linkEnding, offerTable } from "@holdfast/domain/sharing";
import { readerOf, type Table, type TableReader } from "@holdfast/domain/store";
import { lineageOf, linkTable, resolveOwnerId, shareTable } from "@holdfast/domain/tree";
import type { KeyValueStore } from "@holdfast/runtime";
import { rowsWithPrefix, tableRange } from "../indexes/table-range.ts";
import { freeName, untilDone, type AsyncSteps } from "./plan.ts";
import type { RecordedState, StoredRow } from "./recorded-state.ts";

/**
 * Creates and removes accounts and team folders, and copies the rows of credentials and groups. Call it before the
 * files are replayed. If nobody inherited a removed account's files, `replaySharing` removes that account later, after
 * the files have been deleted.
 */
export async function* replayAccounts(store: KeyValueStore, recorded: RecordedState): AsyncSteps {
  const tables = readerOf(store);
  for (const [[userId], user, row] of recorded.rowsOf(usersTable)) {
    const present = tables.get(usersTable, [userId]);
    if (present === undefined) yield [creationOf(userId, user)];
    else if (user.isTeam === true && user.name !== present.name)
      yield [{ ...user, kind: "teamFolderChanged", teamId: userId }];
    else if (user.email !== present.email) yield [{ kind: "userEmailChanged", userId, email: user.email }];
    yield restoreRow(store, row);
  }
  for await (const [[userId], user] of unrecorded(store, recorded, usersTable)) {
    const heirId = resolveOwnerId(recorded.tables, userId).ownerId;
    if (heirId !== userId && personOf(recorded.tables, heirId) !== undefined)
      yield [removalOf(tables, userId, user, heirId)];
  }
  yield* untilDone(() => decideAdoptTrash(tables, batchCostMax));
  for await (const [[groupId], { name }] of unrecorded(store, recorded, groupTable))
    yield [{ kind: "groupRemoved", groupId, name }];
  for (const prefix of copiedPrefixes) yield* copyRows(store, recorded, prefix);
  yield* copyAddresses(store, recorded);
}

/**
 * Removes, changes and creates shares and links, and withdraws transfer offers. Call it after the files are replayed.
 */
export async function* replaySharing(store: KeyValueStore, recorded: RecordedState): AsyncSteps {
  const tables = readerOf(store);
  for await (const [[userId], user] of unrecorded(store, recorded, usersTable))
    // A removed account still has files at this point only if the recovery records are incomplete. The account is then
    // disabled instead, so that an administrator can decide who gets the files.
    yield [hasFiles(tables, userId, user) ? { kind: "userDisabled", userId } : removalOf(tables, userId, user, 0)];
  yield* copyAddresses(store, recorded);

  for await (const [[entryId, granteeId]] of unrecorded(store, recorded, shareTable))
    yield [{ kind: "shareRemoved", entryId, granteeId, userId: 0 }];
  for (const [[entryId, granteeId], share, row] of recorded.rowsOf(shareTable)) {
    if (isStored(store, row) || lineageOf(tables, entryId).length === 0 || !profileOf(tables, granteeId)) continue;
    yield [
      { ...share, kind: "shareSet", entryId, granteeId, userId: share.grantedById, formerRole: share.role },
      { kind: "rowsRestored", rows: [row] },
    ];
  }

  for await (const [[linkId], { entryId }] of unrecorded(store, recorded, linkTable))
    yield linkEnding(tables, { linkId, entryId }, 0);
  for (const [[linkId], link, row] of recorded.rowsOf(linkTable)) {
    if (tables.get(linkTable, [linkId]) === undefined) {
      if (lineageOf(tables, link.entryId).length === 0) continue;
      yield [{ ...link, kind: "linkCreated", linkId }];
    }
    yield restoreRow(store, row);
  }

  for await (const [[entryId], offer] of tableRange(store, offerTable))
    if (recorded.tables.get(offerTable, [entryId])?.expiresAtMs !== offer.expiresAtMs) yield endOffer(tables, entryId);
  // The rows are copied a second time, because the events above have added unwanted rows to the share history.
  for (const prefix of copiedPrefixes) yield* copyRows(store, recorded, prefix);
}

function creationOf(userId: number, user: UserRecord): DomainEvent {
  return user.isTeam === true
    ? { ...user, kind: "teamFolderCreated", teamId: userId }
    : { ...user, kind: "userCreated", userId };
}

/**
 * Returns the event that removes an account. As in the event, a `heirId` of 0 means that there is no heir. The folder
 * that the heir inherits gets its recorded name and location later, when the moves are replayed.
 */
function removalOf(tables: TableReader, userId: number, user: UserRecord, heirId: number): DomainEvent {
  const { rootEntryId } = user;
  const parentId = personOf(tables, heirId)?.rootEntryId;
  const wanted = { entryId: rootEntryId, name: `Files of account ${userId}`, isFolder: true };
  const folderName = parentId === undefined ? "" : freeName(tables, { ...wanted, parentId });
  return user.isTeam === true
    ? { kind: "teamFolderRemoved", teamId: userId, heirId, rootEntryId, folderName, name: user.name }
    : { kind: "userRemoved", userId, heirId, rootEntryId, folderName };
}

/**
 * Restores the index of e-mail addresses. This is needed because replaying an account's removal deletes its address
 * from the index, even if a newer account now uses that address.
 */
async function* copyAddresses(store: KeyValueStore, recorded: RecordedState): AsyncSteps {
  for (const [, , row] of recorded.rowsOf(userByEmailTable)) yield restoreRow(store, row);
}

/**
 * Makes the rows under a key prefix match the recovery records. Rows are written and deleted in batches of limited
 * size.
 */
async function* copyRows(store: KeyValueStore, recorded: RecordedState, prefix: Uint8Array): AsyncSteps {
  const wanted = [...recorded.withPrefix(prefix)];
  const wantedKeys = new Set(wanted.map(({ key }) => toHex(key)));
  const rows: { readonly key: Uint8Array; readonly value?: Uint8Array }[] = wanted.filter(
    (row) => !isStored(store, row),
  );
  for await (const [key] of rowsWithPrefix(store, prefix)) if (!wantedKeys.has(toHex(key))) rows.push({ key });
  for (let at = 0; at < rows.length; at += batchCostMax)
    yield [{ kind: "rowsRestored", rows: rows.slice(at, at + batchCostMax) }];
}

/** Returns the event that writes a recorded row, or none if the store already has that row. */
export function restoreRow(store: KeyValueStore, row: StoredRow): readonly DomainEvent[] {
  return isStored(store, row) ? [] : [{ kind: "rowsRestored", rows: [row] }];
}

function isStored(store: KeyValueStore, { key, value }: StoredRow): boolean {
  const present = store.get(key);
  return present !== undefined && equalBytes(present, value);
}

/** Yields the rows of a table that exist in the store but not in the recovery records. */
export async function* unrecorded<K extends readonly unknown[], V>(
  store: KeyValueStore,
  recorded: RecordedState,
  table: Table<K, V>,
): AsyncGenerator<readonly [K, V]> {
  for await (const [key, value] of tableRange(store, table))
    if (recorded.tables.get(table, key) === undefined) yield [key, value];
}

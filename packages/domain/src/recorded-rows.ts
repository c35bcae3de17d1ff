/**
 * Defines the rows that are stored verbatim in recovery records (ADR 80). Every write to such a row is added to the
 * change journal, regardless of which event caused the write. New events and new fields are therefore recorded
 * automatically.
 */
import { must } from "@holdfast/base";
import { alertUrlTable } from "./accounts/alerts/recipients.ts";
import { firstS3KeyTable } from "./accounts/first-s3-key/feature.ts";
import { mailServerTable } from "./accounts/mail-server/feature.ts";
import { authenticatorTable } from "./accounts/sign-in/authenticator.ts";
import { passkeysOfUserTable, passkeyTable } from "./accounts/sign-in/passkeys.ts";
import { signInTable } from "./accounts/sign-in/state.ts";
import { ancestryTable } from "./accounts/suspension/suspend.ts";
import { identitiesOfUserTable, identityTable } from "./accounts/users/identities.ts";
import { accountLinkTable, linkOfUserTable } from "./accounts/users/links.ts";
import { providerSessionTable } from "./accounts/users/provider-sessions.ts";
import { setupTable } from "./accounts/users/state.ts";
import { encryptionSettingsTable } from "./cluster/encryption/state.ts";
import { backupKeyTable, machinesTable } from "./cluster/machines/state.ts";
import { nodeIntent, nodeTable } from "./cluster/nodes/tables.ts";
import { offsiteTargetsTable } from "./cluster/offsite/targets.ts";
import { retentionLimitTable } from "./cluster/setup/retention-limit.ts";
import { trashRetentionTable } from "./cluster/setup/trash-retention.ts";
import { carriedAccessTable } from "./changes/sharing/carried-shares.ts";
import { sessionTable } from "./kernel/sessions.ts";
import { offerTable } from "./sharing/transfers/offers.ts";
import { versioningTable } from "./tree/buckets/bucket-versioning.ts";
import { bucketSettingsTable } from "./tree/buckets/buckets.ts";
import { journalChange, journalRow } from "./tree/entries/change-journal.ts";
import { versionTable } from "./tree/entries/entries.ts";
import type { VersionRecord } from "./tree/entries/entry-record.ts";
import { folderClassTable, formerClassTable } from "./tree/storage-classes/folder-classes.ts";
import { lifecycleTable, pausedDeviceTable } from "./tree/buckets/lifecycles.ts";
import { linkPolicyTable, linkTable } from "./tree/access/links.ts";
import { lostSharesTable } from "./tree/access/lost-shares.ts";
import { newOwnerTable } from "./tree/entries/new-owners.ts";
import { publicNamesOfOwnerTable, publicNameTable } from "./tree/access/public-buckets.ts";
import { formerMembershipsTable, shareHistoryBytesTable, shareHistoryTable } from "./tree/access/share-history.ts";
import { shareTable } from "./tree/access/shares.ts";
import { deletedTeamFolderTable } from "./tree/places/team-folders.ts";
import { destinationsTable } from "./s3/webhooks/state.ts";
import { appPasswordTable, s3KeyTable } from "./kernel/app-passwords.ts";
import type { EventOf } from "./kernel/events.ts";
import type { EvolveContext } from "./kernel/evolve-context.ts";
import { defineEvent, defineReaction, unannounced } from "./kernel/feature.ts";
import { groupTable, membershipsTable } from "./kernel/groups.ts";
import { guestPolicyTable } from "./kernel/guests.ts";
import { clusterTable } from "./kernel/state.ts";
import { suspensionTable } from "./kernel/suspension.ts";
import { userByEmailTable, usersTable } from "./kernel/users.ts";
import { orderedCursorTable, orderedFamily, orderedNodeTable } from "./store/ordered-index.ts";
import { parseTableKey, tableKey, type Table, type Tables } from "./store/tables.ts";

type AnyTable = Table<readonly unknown[], unknown>;

/**
 * The tables that a restore overwrites completely with data from the recovery records. Any count of their rows must
 * also be stored in one of these tables or in `copiedFamilies`, because a count that is stored elsewhere would be wrong
 * after a restore.
 */
const copiedTables = [
  sessionTable,
  providerSessionTable,
  signInTable,
  setupTable,
  accountLinkTable,
  linkOfUserTable,
  authenticatorTable,
  passkeyTable,
  passkeysOfUserTable,
  identityTable,
  identitiesOfUserTable,
  appPasswordTable,
  s3KeyTable,
  firstS3KeyTable,
  pausedDeviceTable,
  groupTable,
  membershipsTable,
  formerMembershipsTable,
  shareHistoryTable,
  shareHistoryBytesTable,
  lostSharesTable,
  deletedTeamFolderTable,
  carriedAccessTable,
  linkPolicyTable,
  publicNameTable,
  publicNamesOfOwnerTable,
  guestPolicyTable,
  retentionLimitTable,
  mailServerTable,
  alertUrlTable,
  backupKeyTable,
  encryptionSettingsTable,
  offsiteTargetsTable,
  destinationsTable,
  suspensionTable,
  ancestryTable,
];

/** The ordered sets that belong to `copiedTables`. */
const copiedFamilies: readonly number[] = [
  orderedFamily.sessionsOfUser,
  orderedFamily.sessionExpiry,
  orderedFamily.signInExpiry,
  orderedFamily.appPasswords,
  orderedFamily.s3Keys,
  orderedFamily.pinnedMoments,
  orderedFamily.groups,
  orderedFamily.groupMembers,
  orderedFamily.formerlyNamed,
  orderedFamily.formerlyReceived,
  orderedFamily.shareHistories,
  orderedFamily.carriedAccess,
];

/**
 * The rows of these tables refer to entries or nodes, so a restore recreates them with events instead of copying them.
 */
const replayedTables = [
  usersTable,
  userByEmailTable,
  newOwnerTable,
  shareTable,
  linkTable,
  offerTable,
  versioningTable,
  bucketSettingsTable,
  lifecycleTable,
  folderClassTable,
  formerClassTable,
  machinesTable,
];

/**
 * The tables in which a restore needs only one property of each row. A row is added to the change journal only when
 * that property changes. The other properties change automatically. If those changes were journalled too, a machine
 * that was briefly offline would appear to have missed a revocation.
 */
const watchedProperties = new Map([
  watch(nodeTable, ({ intent }) => (intent === nodeIntent.removed ? intent : undefined)),
  watch(trashRetentionTable, ({ days }) => days),
  watch(clusterTable, ({ replication, usesParity = false }) => `${replication} ${usesParity}`),
]);

function watch<K extends readonly unknown[], V>({ tag }: Table<K, V>, read: (row: V) => unknown) {
  return [tag, (row: unknown) => (row === undefined ? undefined : read(row as V))] as const;
}

const recordedFamilies = new Set([...copiedFamilies, orderedFamily.hidden]);
const setTables = [orderedNodeTable, orderedCursorTable];
const recordedTags = new Set([...copiedTables, ...replayedTables].map(({ tag }) => tag));
const tablesByTag = new Map(
  [...copiedTables, ...replayedTables, ...setTables].map((table) => [table.tag, table as unknown as AnyTable]),
);

/** The key prefixes of the rows that a restore copies. */
export const copiedPrefixes = prefixesOf(copiedTables, copiedFamilies);

/** The key prefixes of all recorded rows. */
export const recordedPrefixes = prefixesOf([...copiedTables, ...replayedTables], [...recordedFamilies]);

/** The key prefixes of the tables in which only one property of each row is recorded (see `watchedProperties`). */
export const watchedPrefixes = [...watchedProperties.keys()].map((tag) => Uint8Array.of(tag));

function prefixesOf(tables: readonly { readonly tag: number }[], families: readonly number[]): readonly Uint8Array[] {
  const ofSets = families.flatMap((family) => setTables.map(({ tag }) => Uint8Array.of(tag, family)));
  return [...tables.map(({ tag }) => Uint8Array.of(tag)), ...ofSets];
}

/**
 * Wraps the tables so that each write to a recorded row is added to the change journal. Writes to the versions that a
 * versioned S3 bucket lists are added too.
 */
export function journalling(tables: Tables, context: EvolveContext): Tables {
  return {
    meter: tables.meter,
    get: (table, key) => tables.get(table, key),
    set(table, key, value) {
      const watched = watchedProperties.get(table.tag);
      const isWatchedChange = watched !== undefined && watched(tables.get(table, key)) !== watched(value);
      tables.set(table, key, value);
      const isListedVersion = table.tag === versionTable.tag && (value as VersionRecord).listedAs !== undefined;
      if (isWatchedChange || isListedVersion || isRecorded(table.tag, key))
        journalRow(tables, tableKey(table, key), context);
    },
    delete(table, key) {
      tables.delete(table, key);
      if (isRecorded(table.tag, key)) journalRow(tables, tableKey(table, key), context);
    },
  };
}

function isRecorded(tag: number, key: readonly unknown[]): boolean {
  const isOfSet = tag === orderedNodeTable.tag || tag === orderedCursorTable.tag;
  return isOfSet ? recordedFamilies.has(key[0] as number) : recordedTags.has(tag);
}

function evolveRowsRestored(tables: Tables, { rows }: EventOf<"rowsRestored">): void {
  for (const { key, value } of rows) {
    const table = must(tablesByTag.get(key[0] ?? 0), "a restored row is of a recorded table");
    if (value === undefined) tables.delete(table, parseTableKey(table, key));
    else tables.set(table, parseTableKey(table, key), table.value.decode(value));
  }
}

/** The event with which a restore writes recorded rows. */
export const recordedRowsFeature = [
  defineEvent("rowsRestored", {
    ...unannounced,
    since: "first",
    evolve: evolveRowsRestored,
    describe: () => "Access changes were restored from the recovery records",
    changesAccess: true,
  }),

  defineReaction("change-journal", {
    events: "all",
    after(tables, event, context, { rulesOfEvent }) {
      const { journal } = rulesOfEvent(event);
      if (journal !== "none") journalChange(tables, journal(event, tables), context);
    },
  }),
];

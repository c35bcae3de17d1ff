/**
 * Remembers the former names and ended shares of entries, and the groups that people have left. `tree/share-names.ts` works out from
 * these which names a person has had in "Shared with me", so no event writes a row for each member of a group.
 *
 * Every limit drops only the history of the owner or entry that exceeds it. A stranger therefore cannot free a name.
 */
import { crc32OfSmall, encodeUtf8, featureLevels, nameCollisionKey, utf8Length } from "@holdfast/base";
import type { Decision } from "../../kernel/decision.ts";
import type { DomainEvent, EventOf } from "../../kernel/events.ts";
import type { EvolveContext } from "../../kernel/evolve-context.ts";
import { hasLevel } from "../../kernel/feature-level.ts";
import { batchCostMax } from "../../kernel/feature.ts";
import type { Membership } from "../../kernel/groups.ts";
import { usersTable } from "../../kernel/users.ts";
import { idPart } from "../../store/key-codec.ts";
import {
  orderedCount,
  orderedFamily,
  orderedInsert,
  orderedPage,
  orderedRemove,
  type OrderedSet,
} from "../../store/ordered-index.ts";
import { defineTable, type TableReader, type Tables } from "../../store/tables.ts";
import { earliestTimeMs, idAtEnd, idKey, oldestFirstKey } from "../../store/time-key.ts";
import { listOf, nested, record, text, uint } from "../../store/value-codec.ts";
import { metadataBytesMaxOf } from "./account-limits.ts";
import { entryTable } from "./entries.ts";
import type { EntryRecord } from "./entry-record.ts";
import { rowBytes } from "./metadata-bytes.ts";
import { ownerOf } from "./new-owners.ts";
import type { ShareRecord } from "./shares.ts";

/** How long an entry's history is kept after its last addition. */
export const shareHistoryLifetimeMs = 365 * 86_400_000;
/** The most entries of one owner that have a history. */
export const shareHistoriesOfOwnerMax = 1000;
const formerNamesMax = 16;
const endedSharesMax = 2000;
const endedSharesOfGranteeMax = 4;
const formerMembershipsMax = 100;
/** The estimated size of a former name or an ended share with its index key, without its texts. */
const periodBytes = 50;
/** This many of the smallest histories are larger than anything that one event adds. */
const displacedAtOnceMax = 8;

/** A period of leader time that includes both ends. */
export interface Period {
  readonly sinceMs: number;
  readonly untilMs: number;
}

interface FormerName extends Period {
  readonly name: string;
}

interface EndedShare extends Period, Pick<ShareRecord, "alias" | "aliasOf"> {
  readonly granteeId: number;
}

interface FormerMembership extends Period {
  readonly groupId: number;
}

interface ShareHistory {
  /** The owner against whose limit the history counts. */
  readonly ownerId: number;
  readonly kind: number;
  /** Leader time. It is 0 once the owner's limit has displaced the history. */
  readonly expiresAtMs: number;
  readonly names: readonly FormerName[];
  readonly shares: readonly EndedShare[];
}

const period = { sinceMs: uint, untilMs: uint };

/** Key: entry id. The row outlives the entry. */
export const shareHistoryTable = defineTable({
  name: "shareHistory",
  tag: 0x9c,
  keyParts: [idPart],
  value: record<ShareHistory>({
    ownerId: uint,
    kind: uint,
    expiresAtMs: uint,
    names: listOf(nested<FormerName>({ name: text, ...period })),
    shares: listOf(nested<EndedShare>({ granteeId: uint, alias: text, aliasOf: text, ...period })),
  }),
});

/** The estimated size of an owner's histories that have not been displaced; key: owner id. */
export const shareHistoryBytesTable = defineTable({
  name: "shareHistoryBytes",
  tag: 0xb4,
  keyParts: [idPart],
  value: record<{ readonly bytes: number }>({ bytes: uint }),
});

/** The groups that a person has left; key: user id. */
export const formerMembershipsTable = defineTable({
  name: "formerMemberships",
  tag: 0x9d,
  keyParts: [idPart],
  value: record<{ readonly memberships: readonly FormerMembership[] }>({
    memberships: listOf(nested<FormerMembership>({ groupId: uint, ...period })),
  }),
});

/** Returns the part of a name that stays the same when a number is added, which may also shorten the name. */
export function nameFamilyOf(name: string): string {
  const [beginning = ""] = nameCollisionKey(name).split(/[.(]/, 1);
  return Array.from(beginning).slice(0, 32).join("").trimEnd();
}

/** The entries with a former name in the family of `name`, or in one with the same checksum; keys by `idKey`. */
export function formerlyNamedSet(name: string): OrderedSet {
  return { family: orderedFamily.formerlyNamed, group: crc32OfSmall(encodeUtf8(nameFamilyOf(name))) };
}

/** The entries that have an ended share with a person or a group; keys by `idKey`. */
export function formerlyReceivedSet(granteeId: number): OrderedSet {
  return { family: orderedFamily.formerlyReceived, group: granteeId };
}

/** The histories of an owner, or all for 0; keys by `oldestFirstKey` of expiry and entry. */
function historiesSet(ownerId: number): OrderedSet {
  return { family: orderedFamily.shareHistories, group: ownerId };
}

/** Returns the groups that a person has left, in the order of leaving. */
export function formerMembershipsOf(tables: TableReader, userId: number): readonly FormerMembership[] {
  return tables.get(formerMembershipsTable, [userId])?.memberships ?? [];
}

/** Records that an entry is no longer shared under the name in `entry`, which it has had since `sinceMs`. */
export function rememberName(
  tables: Tables,
  { entryId, entry, sinceMs }: { readonly entryId: number; readonly entry: EntryRecord; readonly sinceMs: number },
  { atMs }: EvolveContext,
): void {
  if (!hasLevel(tables, featureLevels.isolation)) return;
  const history = tables.get(shareHistoryTable, [entryId]) ?? newHistory(tables, entry);
  const names = [...withRoom(history.names, formerNamesMax), { name: entry.name, sinceMs, untilMs: atMs }];
  for (const { name } of history.names) orderedRemove(tables, formerlyNamedSet(name), idKey(entryId));
  for (const { name } of names) orderedInsert(tables, formerlyNamedSet(name), idKey(entryId));
  store(tables, entryId, { ...history, names }, atMs);
}

/** Records that a share has ended. */
export function rememberShare(
  tables: Tables,
  { entryId, granteeId }: Pick<EventOf<"shareRemoved">, "entryId" | "granteeId">,
  { alias, aliasOf, atMs: sinceMs }: ShareRecord,
  { atMs }: EvolveContext,
): void {
  if (!hasLevel(tables, featureLevels.isolation)) return;
  const entry = tables.get(entryTable, [entryId]);
  // An entry that was deleted permanently got its history then, unless that happened before the upgrade.
  const history = tables.get(shareHistoryTable, [entryId]) ?? (entry && newHistory(tables, entry));
  if (history === undefined) return;
  const own = history.shares.filter((share) => share.granteeId === granteeId);
  const others = history.shares.filter((share) => share.granteeId !== granteeId);
  const kept = withRoom([...others, ...withRoom(own, endedSharesOfGranteeMax)], endedSharesMax);
  const keptIds = new Set(kept.map((share) => share.granteeId));
  for (const share of others)
    if (!keptIds.has(share.granteeId)) orderedRemove(tables, formerlyReceivedSet(share.granteeId), idKey(entryId));
  orderedInsert(tables, formerlyReceivedSet(granteeId), idKey(entryId));
  const ended = { granteeId, alias, aliasOf, sinceMs, untilMs: atMs };
  store(tables, entryId, { ...history, shares: [...kept, ended] }, atMs);
}

/** Records that a person has left a group. */
export function rememberMembership(
  tables: Tables,
  userId: number,
  membership: Membership,
  { atMs }: EvolveContext,
): void {
  if (!hasLevel(tables, featureLevels.isolation)) return;
  const kept = withRoom(formerMembershipsOf(tables, userId), formerMembershipsMax);
  tables.set(formerMembershipsTable, [userId], { memberships: [...kept, { ...membership, untilMs: atMs }] });
}

/** Deletes the former memberships of an account that is removed. */
export function forgetMemberships(tables: Tables, userId: number): void {
  if (formerMembershipsOf(tables, userId).length > 0) tables.delete(formerMembershipsTable, [userId]);
}

/** Makes room in a full list by dropping the shortest period, which a sync client is least likely to have seen. */
function withRoom<P extends Period>(periods: readonly P[], countMax: number): readonly P[] {
  if (periods.length < countMax) return periods;
  const durationsMs = periods.map(({ sinceMs, untilMs }) => untilMs - sinceMs);
  return periods.toSpliced(durationsMs.lastIndexOf(Math.min(...durationsMs)), 1);
}

function newHistory(tables: TableReader, entry: EntryRecord): ShareHistory {
  return { ownerId: ownerOf(tables, entry), kind: entry.kind, expiresAtMs: 0, names: [], shares: [] };
}

/** Stores a history with a new expiry time. If its owner's histories exceed their limits, the oldest expire immediately. */
function store(tables: Tables, entryId: number, history: ShareHistory, atMs: number): void {
  const { ownerId } = history;
  const expiresAtMs = atMs + shareHistoryLifetimeMs;
  unqueue(tables, entryId);
  tables.set(shareHistoryTable, [entryId], { ...history, expiresAtMs });
  for (const id of [0, ownerId]) orderedInsert(tables, historiesSet(id), oldestFirstKey(expiresAtMs, entryId));
  addBytes(tables, ownerId, sizeOf(history));
  for (let count = 0; count < displacedAtOnceMax && isOverLimit(tables, ownerId); count++)
    displaceOldest(tables, ownerId);
}

/**
 * Histories may be as large as the owner's metadata limit. They are not counted together with other metadata, because the
 * owner cannot delete them to make room.
 */
function isOverLimit(tables: TableReader, ownerId: number): boolean {
  if (orderedCount(tables, historiesSet(ownerId)) > shareHistoriesOfOwnerMax) return true;
  const owner = tables.get(usersTable, [ownerId]);
  return owner !== undefined && historyBytesOf(tables, ownerId) > metadataBytesMaxOf(owner);
}

function displaceOldest(tables: Tables, ownerId: number): void {
  const [oldestId = 0] = orderedPage(tables, historiesSet(ownerId), { offset: 0, limit: 1 }).map(idAtEnd);
  const oldest = tables.get(shareHistoryTable, [oldestId]);
  if (oldest === undefined) return;
  unqueue(tables, oldestId);
  tables.set(shareHistoryTable, [oldestId], { ...oldest, expiresAtMs: 0 });
  orderedInsert(tables, historiesSet(0), oldestFirstKey(0, oldestId));
}

/** Removes an entry's stored history, if it has one, from the expiry queues and from its owner's total. */
function unqueue(tables: Tables, entryId: number): void {
  const history = tables.get(shareHistoryTable, [entryId]);
  if (history === undefined) return;
  const { ownerId, expiresAtMs } = history;
  for (const id of [0, ownerId]) orderedRemove(tables, historiesSet(id), oldestFirstKey(expiresAtMs, entryId));
  if (expiresAtMs !== 0) addBytes(tables, ownerId, -sizeOf(history));
}

/** Returns an estimate in bytes. It is part of `evolve`, so it must never change. */
function sizeOf({ names, shares }: ShareHistory): number {
  const texts = [...names.map(({ name }) => name), ...shares.map(({ alias, aliasOf }) => alias + aliasOf)];
  return texts.reduce((bytes, one) => bytes + periodBytes + utf8Length(one), rowBytes);
}

function historyBytesOf(tables: TableReader, ownerId: number): number {
  return tables.get(shareHistoryBytesTable, [ownerId])?.bytes ?? 0;
}

function addBytes(tables: Tables, ownerId: number, moreBytes: number): void {
  const bytes = historyBytesOf(tables, ownerId) + moreBytes;
  if (bytes > 0) tables.set(shareHistoryBytesTable, [ownerId], { bytes });
  else tables.delete(shareHistoryBytesTable, [ownerId]);
}

/** Returns the leader time at which the first history expires, or Infinity if there is none. */
export function firstHistoryExpiryMs(tables: TableReader): number {
  return earliestTimeMs(tables, historiesSet(0));
}

/** Decides the next batch of histories that have expired. For a controller. */
export function decideExpireHistories(tables: TableReader, atMs: number): Decision {
  const events: DomainEvent[] = [];
  let left = batchCostMax;
  for (const entryId of orderedPage(tables, historiesSet(0), { offset: 0, limit: left }).map(idAtEnd)) {
    const history = tables.get(shareHistoryTable, [entryId]);
    if (history === undefined || history.expiresAtMs > atMs || left <= 0) break;
    events.push({ kind: "shareHistoryExpired", entryId });
    left -= 1 + history.names.length + history.shares.length;
  }
  return { events, outcome: {} };
}

/** Deletes a history, so that other entries can get its names. */
export function evolveShareHistoryExpired(tables: Tables, { entryId }: EventOf<"shareHistoryExpired">): void {
  const history = tables.get(shareHistoryTable, [entryId]);
  if (history === undefined) return;
  unqueue(tables, entryId);
  for (const { name } of history.names) orderedRemove(tables, formerlyNamedSet(name), idKey(entryId));
  for (const { granteeId } of history.shares) orderedRemove(tables, formerlyReceivedSet(granteeId), idKey(entryId));
  tables.delete(shareHistoryTable, [entryId]);
}

import { create } from "@bufbuild/protobuf";
import { ByteReader, ByteWriter, must, type AccountPrincipal } from "@holdfast/base";
import { ListRecentResponseSchema, type ListRecentResponse } from "@holdfast/proto/master/v1/personal_lists";
import type { DecideResult } from "../../kernel/decision.ts";
import type { DomainEvent, EventOf } from "../../kernel/events.ts";
import { dateOf, type EvolveContext } from "../../kernel/evolve-context.ts";
import { aboutFiles, defineCommand, defineEvent, defineQuery } from "../../kernel/feature.ts";
import { decided, invalid, unchanged } from "../../kernel/refusals.ts";
import { ownAccount } from "../../kernel/resources.ts";
import { userName } from "../../kernel/users.ts";
import { idPart } from "../../store/key-codec.ts";
import { defineTable, type TableReader, type Tables } from "../../store/tables.ts";
import { blob, record } from "../../store/value-codec.ts";
import { aliveEntry, ownView, type View } from "../tree/access.ts";
import { entryKind } from "../tree/entry-record.ts";
import { entryOf } from "../tree/evolve-entries.ts";
import { locate, type LocatedEntry } from "../tree/locate.ts";
import { entryWithFolderPath } from "../tree/shown.ts";

/** Recent files of one account, with those that were deleted since and whose place was not needed yet. */
export const recentFilesMax = 100;
const reopeningMs = 60_000;
/** Uploads within this time count as one. In a full list they replace each other beyond its first half. */
const bulkUploadMs = 3_600_000;
/** Deleted files are looked for only after such a pause, so that a bulk upload does it once. */
const pauseMs = 60_000;

/** As they are stored. */
const reasons = { uploaded: 1, changed: 2, opened: 3 } as const;
const reasonNames = new Map<number, string>(Object.entries(reasons).map(([name, reason]) => [reason, name]));

interface RecentFile {
  readonly entryId: number;
  readonly atMs: number;
  readonly reason: number;
}

/** A file in the row: 8 bytes of id, 6 of time and the reason, big-endian. */
const fileBytes = 15;

/**
 * Newest first; key: user id. It is one row, so that a batch of many uploads writes it once, and its files stay bytes,
 * so that an upload need not decode a hundred of them.
 */
export const recentTable = defineTable({
  name: "recent",
  tag: 0x16,
  keyParts: [idPart],
  value: record<{ readonly files: Uint8Array }>({ files: blob }),
});

function storedFiles(tables: TableReader, userId: number): Uint8Array {
  return tables.get(recentTable, [userId])?.files ?? new Uint8Array();
}

function fileAt(files: Uint8Array, position: number): RecentFile {
  const reader = new ByteReader(files.subarray(position * fileBytes));
  return { entryId: reader.bigEndian(8), atMs: reader.bigEndian(6), reason: reader.byte() };
}

function recentFiles(tables: TableReader, userId: number): readonly RecentFile[] {
  const files = storedFiles(tables, userId);
  return Array.from({ length: files.length / fileBytes }, (_, position) => fileAt(files, position));
}

function putFirst(tables: Tables, userId: number, file: RecentFile): void {
  const before = storedFiles(tables, userId);
  const writer = new ByteWriter(before.length + fileBytes);
  writer.bigEndian(file.entryId, 8);
  writer.bigEndian(file.atMs, 6);
  writer.byte(file.reason);
  let keptAt = 0;
  for (const position of givingWay(tables, userId, file)) {
    writer.bytes(before.subarray(keptAt, position * fileBytes));
    keptAt = (position + 1) * fileBytes;
  }
  writer.bytes(before.subarray(keptAt));
  tables.set(recentTable, [userId], { files: writer.finish() });
}

/**
 * The positions that are given up for a file, ascending: its own, else those of deleted files, else one of the same bulk
 * upload, else the last.
 */
function givingWay(tables: TableReader, userId: number, { entryId, atMs, reason }: RecentFile): readonly number[] {
  // A file that was just uploaded can't be there yet.
  const own =
    reason === reasons.uploaded ? -1 : recentFiles(tables, userId).findIndex((one) => one.entryId === entryId);
  if (own >= 0) return [own];
  const files = storedFiles(tables, userId);
  if (files.length < recentFilesMax * fileBytes) return [];
  if (atMs - fileAt(files, 0).atMs >= pauseMs) {
    const deleted = recentFiles(tables, userId).flatMap((one, position) =>
      locate(tables, one.entryId)?.isInTrash === false ? [] : [position],
    );
    if (deleted.length > 0) return deleted;
  }
  for (let position = recentFilesMax / 2; position < recentFilesMax; position++) {
    const one = fileAt(files, position);
    if (one.reason === reasons.uploaded && atMs - one.atMs < bulkUploadMs) return [position];
  }
  return [recentFilesMax - 1];
}

/** Notes a version for its author, after it was applied. Uploads need no event of their own. */
export function noteSave(tables: Tables, event: EventOf<"versionCommitted">, context: EvolveContext): void {
  const { authorId, entryId, skipsRecent = false } = event;
  if (authorId === undefined || skipsRecent) return;
  const { versionCount, isTransient } = entryOf(tables, entryId);
  if (isTransient === true) return;
  const reason = versionCount === 1 ? reasons.uploaded : reasons.changed;
  putFirst(tables, authorId, { entryId, atMs: dateOf(context), reason });
}

/** The same events, with versions that are not noted. For what happens to files without their author working on them. */
export function skippingRecent(events: readonly DomainEvent[]): readonly DomainEvent[] {
  return events.map((event) => (event.kind === "versionCommitted" ? { ...event, skipsRecent: true } : event));
}

/** Deletes the recent files of an account. Without any it writes nothing, so that old logs keep their state hash. */
export function forgetRecent(tables: Tables, userId: number): void {
  if (tables.get(recentTable, [userId]) !== undefined) tables.delete(recentTable, [userId]);
}

function decideOpening(tables: TableReader, userId: number, found: LocatedEntry, atMs: number): DecideResult {
  const { entryId, entry } = found;
  if (entry.kind !== entryKind.file) return invalid("Only files are among the recent ones, not folders");
  // Going back and forth between files writes once for each.
  for (const file of recentFiles(tables, userId)) {
    if (file.reason !== reasons.opened || atMs - file.atMs >= reopeningMs) break;
    if (file.entryId === entryId) return unchanged;
  }
  return decided({ kind: "fileOpened", userId, entryId });
}

function listRecent(tables: TableReader, { userId }: AccountPrincipal, view: View): ListRecentResponse {
  const files = recentFiles(tables, userId).flatMap(({ entryId, atMs, reason }) => {
    const found = entryWithFolderPath(tables, view, entryId);
    if (found === undefined) return [];
    const { entry, folderPath } = found;
    return { entry, folderPath, atMs: BigInt(atMs), reason: must(reasonNames.get(reason), "a reason has a name") };
  });
  return create(ListRecentResponseSchema, { files });
}

/** The files that an account has uploaded, changed or opened last. */
export const recentFeature = [
  defineCommand("recordOpening", {
    since: "first",
    onFullDisk: "refuse",
    identify: ({ entryId }) => [entryId],
    access: ({ entryId }) => ({ account: ownAccount, found: aliveEntry("read", entryId) }),
    decide: (tables, _command, { account, found, atMs }) => decideOpening(tables, account.userId, found, atMs),
  }),

  defineEvent("fileOpened", {
    ...aboutFiles,
    since: "first",
    evolve: (tables, { userId, entryId }, context) =>
      putFirst(tables, userId, { entryId, atMs: dateOf(context), reason: reasons.opened }),
    // Administrators need not know what people read.
    describe: ({ userId }, tables) => `${userName(tables, userId)} opened a file`,
    changes: ({ userId }) => [{ kind: "personalList", userId, list: "recent" }],
    journal: "none",
    activity: [],
  }),

  defineQuery("listRecent", {
    access: () => ({ account: ownAccount, view: ownView }),
    answer: (tables, _request, { account, view }) => listRecent(tables, account, view),
    files: ({ files }) => files.map(({ entry }) => entry),
  }),
];

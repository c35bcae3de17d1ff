import { equalBytes, must } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import type { Label, LabelledChunk } from "@holdfast/proto/machines/v1/machines";
import { chunkTable, isHeld } from "../domain/cluster/chunks/tables.ts";
import { childNamed } from "../domain/files/entries/children.ts";
import { chooseName } from "../domain/files/entries/decide.ts";
import { keepBothName } from "../domain/files/entries/keep-both.ts";
import { entryKind, entryTable } from "../domain/files/entries/state.ts";
import { nextFileIds, readVersion } from "../domain/files/entries/versions.ts";
import type { DomainEvent } from "../domain/kernel/events.ts";
import { teamIdNamed } from "../domain/kernel/groups.ts";
import { nextIds } from "../domain/kernel/state.ts";
import { teamOf, userByEmailTable, usersTable } from "../domain/kernel/users.ts";
import type { TableReader } from "../domain/store/tables.ts";

/** The account or the team folder in a recovery record. */
export interface RecordedOwner extends Pick<Label, "ownerEmail" | "isOwnerAdmin" | "isOwnerDisabled" | "teamName"> {
  readonly ownerId: number;
}

/** Batches of events. Each must be applied to the tables before the next is asked for. */
export type Steps<T> = Generator<readonly DomainEvent[], T>;

/**
 * Yields the events that put a recorded file into its owner's folder "Recovered", whatever the quota. Yields nothing if its
 * chunks are being deleted or have other bytes.
 */
export function* planRecovered(
  tables: TableReader,
  record: Label,
  { folders, owner }: { readonly folders: readonly string[]; readonly owner: RecordedOwner },
): Steps<void> {
  if (!areChunksUsable(tables, record)) return;
  const { ownerId, rootEntryId } = yield* planOwner(tables, owner);
  const parentId = yield* planRecoveredFolder(tables, { ownerId, rootEntryId, folders });
  const { entryId, versionId } = nextFileIds(tables);
  const name = freeName(tables, { parentId, entryId, name: record.name, isFolder: false });
  yield [
    { kind: "fileCreated", entryId, parentId, name, ownerId },
    ...contentEvents(tables, record, { entryId, versionId }),
  ];
}

/** Yields the events that make a recorded owner, if the backup lacks it. Returns its ids. */
export function* planOwner(
  tables: TableReader,
  owner: RecordedOwner,
): Steps<{ readonly ownerId: number; readonly rootEntryId: number }> {
  const { teamName } = owner;
  const ownerId = yield* teamName === undefined
    ? planAccount(tables, owner)
    : planTeam(tables, owner.ownerId, teamName);
  return { ownerId, rootEntryId: must(tables.get(usersTable, [ownerId]), "the owner exists by now").rootEntryId };
}

function* planAccount(tables: TableReader, owner: RecordedOwner): Steps<number> {
  const { ownerEmail: email, isOwnerAdmin: isAdmin } = owner;
  const present = tables.get(userByEmailTable, [email]);
  if (present !== undefined) return present.userId;
  const [userId = 1] = nextIds(tables, "user");
  const [rootEntryId = 1] = nextIds(tables, "entry");
  yield [{ kind: "userCreated", userId, email, passwordHash: "", isAdmin, rootEntryId, phone: "", channels: [] }];
  if (owner.isOwnerDisabled) yield [{ kind: "userDisabled", userId }];
  return userId;
}

/** A new one has no members until an administrator appoints a manager. Another team with its name gets none of its files. */
function* planTeam(tables: TableReader, recordedId: number, recordedName: string): Steps<number> {
  if (teamOf(tables, recordedId) !== undefined) return recordedId;
  const isTaken = (name: string): boolean => {
    const rootId = teamOf(tables, teamIdNamed(tables, name) ?? 0)?.rootEntryId ?? 0;
    return tables.get(entryTable, [rootId])?.shareCount !== undefined;
  };
  const numbered = isTaken(recordedName) ? keepBothName(recordedName, { isFolder: true, isTaken }) : undefined;
  const name = numbered ?? recordedName;
  const presentId = teamIdNamed(tables, name);
  if (presentId !== undefined) return presentId;
  const [teamId = 1] = nextIds(tables, "user");
  const [rootEntryId = 1] = nextIds(tables, "entry");
  yield [{ kind: "teamFolderCreated", teamId, rootEntryId, name, quotaBytes: 0 }];
  return teamId;
}

/** The events that give a file of the backup the newer content of its recovery record. The former content becomes an older version. */
export function planReplaced(tables: TableReader, record: Label): readonly DomainEvent[] {
  if (!areChunksUsable(tables, record)) return [];
  const [versionId = 0] = nextIds(tables, "version");
  return contentEvents(tables, record, { entryId: Number(record.entryId), versionId });
}

/** Yields the events that make a path below an account's folder "Recovered". Returns the id of its last folder. */
export function* planRecoveredFolder(
  tables: TableReader,
  path: { readonly ownerId: number; readonly rootEntryId: number; readonly folders: readonly string[] },
): Steps<number> {
  const { ownerId, folders } = path;
  let parentId = path.rootEntryId;
  for (const wanted of folders[0] === "Recovered" ? folders : ["Recovered", ...folders]) {
    const isTaken = (name: string): boolean => childNamed(tables, parentId, name)?.entry.kind === entryKind.file;
    const name = isTaken(wanted) ? keepBothName(wanted, { isFolder: true, isTaken }) : wanted;
    if (name === undefined) break;
    const present = childNamed(tables, parentId, name);
    const entryId = present?.entryId ?? nextIds(tables, "entry")[0] ?? 1;
    if (present === undefined) yield [{ kind: "folderCreated", entryId, parentId, name, ownerId, modifiedAtMs: 0 }];
    parentId = entryId;
  }
  return parentId;
}

/** The wanted name, with a number if it is taken. */
export function freeName(
  tables: TableReader,
  wanted: { readonly parentId: number; readonly entryId: number; readonly name: string; readonly isFolder: boolean },
): string {
  const name = chooseName(tables, { ...wanted, conflict: ConflictPolicy.KEEP_BOTH });
  return name.ok ? name.value : String(wanted.entryId);
}

function areChunksUsable(tables: TableReader, { chunks }: Label): boolean {
  return chunks.every(({ chunkId, sha256 }) => {
    const known = tables.get(chunkTable, [Number(chunkId)]);
    return known === undefined || (isHeld(known) && equalBytes(known.sha256, sha256));
  });
}

function contentEvents(
  tables: TableReader,
  record: Label,
  { entryId, versionId }: { readonly entryId: number; readonly versionId: number },
): readonly DomainEvent[] {
  const chunkIds = record.chunks.map(({ chunkId }) => Number(chunkId));
  // A chunk that an upload only shares with a version does not show that the upload was finished.
  const rows = chunkIds.map((chunkId) => tables.get(chunkTable, [chunkId]));
  const uploadIds = new Set(rows.flatMap((row) => (row?.holderVersionId === 0 && row.holderUploadId) || []));
  return [
    ...record.chunks.map(placedEvent),
    {
      kind: "versionCommitted",
      entryId,
      versionId,
      sizeBytes: Number(record.sizeBytes),
      sha256: record.sha256,
      chunkIds,
      inlineContent: record.inlineContent,
      modifiedAtMs: Number(record.modifiedAtMs),
      crc32: record.crc32,
      offsetBytes: record.offsetBytes,
    },
    // The backup knows this file as an unfinished upload, which must not be finished a second time.
    ...[...uploadIds].map((uploadId): DomainEvent => ({ kind: "uploadEnded", uploadId, isCommitted: true })),
  ];
}

/** The events that repeat one compaction, given by its recovery records, for the versions that a backup has. */
export function planMoved(tables: TableReader, moves: readonly Label[]): readonly DomainEvent[] {
  const pack = moves[0]?.chunks[0];
  const extents = moves
    .map(({ versionId, offsetBytes = 0 }) => ({ versionId: Number(versionId), offsetBytes }))
    .filter(({ versionId }) => readVersion(tables, versionId) !== undefined);
  if (pack === undefined || extents.length === 0) return [];
  const [compactionId = 0] = nextIds(tables, "version");
  return [placedEvent(pack), { kind: "extentsMoved", chunkId: Number(pack.chunkId), extents, compactionId }];
}

/** The nodes say which of them has a replica when they report. */
function placedEvent({ chunkId, generation, lengthBytes, sha256 }: LabelledChunk): DomainEvent {
  return {
    kind: "chunkPlaced",
    chunkId: Number(chunkId),
    generation,
    lengthBytes,
    sha256,
    nodeIds: [],
    confirmedNodeIds: [],
  };
}

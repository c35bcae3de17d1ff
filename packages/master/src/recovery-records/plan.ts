import { equalBytes, must } from "@holdfast/base";
import { chooseName, folderDepthMax, purgeEvents, recordedFields } from "@holdfast/domain/changes";
import { chunkTable, isHeld } from "@holdfast/domain/cluster";
import {
  nextId,
  teamIdNamed,
  userByEmailTable,
  usersTable,
  type Decision,
  type DomainEvent,
} from "@holdfast/domain/kernel";
import type { TableReader } from "@holdfast/domain/store";
import {
  childNamed,
  entryKind,
  entryTable,
  keepBothName,
  ownerOf,
  readVersion,
  resolveOwnerId,
} from "@holdfast/domain/tree";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import type { Label, LabelledChunk } from "@holdfast/proto/machines/v1/machines";

/** The account or the team folder in a recovery record. */
export interface RecordedOwner extends Pick<Label, "ownerEmail" | "isOwnerAdmin" | "isOwnerDisabled" | "teamName"> {
  readonly ownerId: number;
}

/** A batch of events. It includes the date to show to users if that differs from the time of the restore. */
export type Step = readonly DomainEvent[] | { readonly events: readonly DomainEvent[]; readonly datedAtMs: number };

/** A sequence of steps. Each step must be applied to the tables before the next one is requested. */
export type Steps<T> = Generator<Step, T>;

/** `Steps` that need to read ranges of rows. */
export type AsyncSteps = AsyncGenerator<Step, void>;

/** Calls `decide` repeatedly and yields its events, until it returns no more events. */
export function* untilDone(decide: () => Pick<Decision, "events">): Steps<void> {
  for (let step = decide(); step.events.length > 0; step = decide()) yield step.events;
}

/**
 * Returns the id of the account that a recovery record names, or of the account that inherited its files. Returns
 * undefined if the tables contain neither.
 */
export function findOwnerId(tables: TableReader, owner: RecordedOwner): number | undefined {
  const { ownerId } = resolveOwnerId(tables, owner.ownerId);
  if (tables.get(usersTable, [ownerId]) !== undefined) return ownerId;
  if (owner.teamName === undefined) return tables.get(userByEmailTable, [owner.ownerEmail])?.userId;
  return undefined;
}

/**
 * Yields the events that create the owner named in a recovery record, if that owner is not in the backup. Returns the
 * owner's ids.
 */
export function* planOwner(
  tables: TableReader,
  owner: RecordedOwner,
): Steps<{ readonly ownerId: number; readonly rootEntryId: number }> {
  const ownerId = findOwnerId(tables, owner) ?? (yield* createOwner(tables, owner));
  return { ownerId, rootEntryId: must(tables.get(usersTable, [ownerId]), "the owner exists by now").rootEntryId };
}

/**
 * Creates an owner from recovery records that do not include account rows. Such records contain no passwords or shares,
 * so a new account has no password, and a new team folder has no members until an administrator appoints a manager.
 */
function* createOwner(tables: TableReader, owner: RecordedOwner): Steps<number> {
  const { ownerEmail: email, isOwnerAdmin: isAdmin, teamName } = owner;
  const userId = owner.ownerId || nextId(tables, "user");
  const rootEntryId = nextId(tables, "entry");
  if (teamName !== undefined) {
    const isTaken = (name: string): boolean => teamIdNamed(tables, name) !== undefined;
    const name = (isTaken(teamName) ? keepBothName(teamName, { isFolder: true, isTaken }) : teamName) ?? String(userId);
    yield [{ kind: "teamFolderCreated", teamId: userId, rootEntryId, name, quotaBytes: 0 }];
    return userId;
  }
  yield [{ kind: "userCreated", userId, email, passwordHash: "", isAdmin, rootEntryId, phone: "", channels: [] }];
  if (owner.isOwnerDisabled) yield [{ kind: "userDisabled", userId }];
  return userId;
}

/**
 * Runs steps that need a name only temporarily, because they remove the item from the folder again. If the name is
 * already taken in the requested folder, the steps run in a temporary subfolder.
 */
export function* withFreeName(
  tables: TableReader,
  { parentId, name }: { readonly parentId: number; readonly name: string },
  steps: (parentId: number) => Steps<void>,
): Steps<void> {
  if (childNamed(tables, parentId, name) === undefined) return yield* steps(parentId);
  const entryId = nextId(tables, "entry");
  const ownerId = ownerOf(tables, must(tables.get(entryTable, [parentId]), "the folder exists"));
  const folderName = freeName(tables, { parentId, entryId, name: "Restoring", isFolder: true });
  yield [{ kind: "folderCreated", entryId, parentId, name: folderName, ownerId, modifiedAtMs: 0 }];
  yield* steps(entryId);
  yield purgeEvents(tables, entryId, must(tables.get(entryTable, [entryId]), "the folder was just created"));
}

/**
 * Yields the events that create a path inside an account's "Recovered" folder. Returns the id of the innermost folder.
 */
export function* planRecoveredFolder(
  tables: TableReader,
  path: { readonly ownerId: number; readonly rootEntryId: number; readonly folders: readonly string[] },
): Steps<number> {
  const { ownerId, folders } = path;
  const names = folders[0] === "Recovered" ? folders : ["Recovered", ...folders];
  let parentId = path.rootEntryId;
  for (const wanted of names.slice(0, folderDepthMax)) {
    const isTaken = (name: string): boolean => childNamed(tables, parentId, name)?.entry.kind === entryKind.file;
    const name = isTaken(wanted) ? keepBothName(wanted, { isFolder: true, isTaken }) : wanted;
    if (name === undefined) break;
    const present = childNamed(tables, parentId, name);
    const entryId = present?.entryId ?? nextId(tables, "entry");
    if (present === undefined) yield [{ kind: "folderCreated", entryId, parentId, name, ownerId, modifiedAtMs: 0 }];
    parentId = entryId;
  }
  return parentId;
}

/** Returns the wanted name, with a number added if it is taken. If no number is free, the entry's id is the name. */
export function freeName(
  tables: TableReader,
  wanted: { readonly parentId: number; readonly entryId: number; readonly name: string; readonly isFolder: boolean },
): string {
  const name = chooseName(tables, { ...wanted, conflict: ConflictPolicy.KEEP_BOTH });
  return name.ok ? name.value : String(wanted.entryId);
}

/**
 * Returns whether a record's chunks can be used. A chunk is unusable if it is being deleted, or if the tables have a
 * different checksum for its id.
 */
export function areChunksUsable(tables: TableReader, { chunks }: Label): boolean {
  return chunks.every(({ chunkId, sha256 }) => {
    const known = tables.get(chunkTable, [Number(chunkId)]);
    return known === undefined || (isHeld(known) && equalBytes(known.sha256, sha256));
  });
}

/** The events that add a recorded version to a file. */
export function contentEvents(
  tables: TableReader,
  record: Label,
  { entryId, versionId }: { readonly entryId: number; readonly versionId: number },
): readonly DomainEvent[] {
  const chunkIds = record.chunks.map(({ chunkId }) => Number(chunkId));
  // Find the uploads that held these chunks in the backup. A chunk that also belongs to an existing version is ignored,
  // because such a chunk does not prove that the upload was finished.
  const rows = chunkIds.map((chunkId) => tables.get(chunkTable, [chunkId]));
  const uploadIds = new Set(
    rows.flatMap((row) => (row?.holderVersionId === 0 && row.holderUploadId !== "" ? row.holderUploadId : [])),
  );
  const { versionRow: recordedRow } = record;
  const recorded =
    recordedRow.length === 0 ? undefined : { ...recordedFields(recordedRow), recordedRow, skipsRecent: true };
  return [
    ...record.chunks.map(placedEvent),
    {
      ...recorded,
      kind: "versionCommitted",
      entryId,
      versionId,
      sizeBytes: Number(record.sizeBytes),
      sha256: record.sha256,
      chunkIds,
      inlineContent: record.inlineContent,
      modifiedAtMs: recorded?.modifiedAtMs ?? Number(record.modifiedAtMs),
      crc32: record.crc32,
      offsetBytes: record.offsetBytes,
    },
    // In the backup, this file is still an unfinished upload. End that upload, so that it cannot be finished a second
    // time.
    ...[...uploadIds].map((uploadId): DomainEvent => ({ kind: "uploadEnded", uploadId, isCommitted: true })),
  ];
}

/**
 * Returns the events that replay one compaction from its recovery records. Only versions that exist in the backup are
 * included.
 */
export function planMoved(tables: TableReader, moves: readonly Label[]): readonly DomainEvent[] {
  const pack = moves[0]?.chunks[0];
  const extents = moves
    .map(({ versionId, offsetBytes = 0 }) => ({ versionId: Number(versionId), offsetBytes }))
    .filter(({ versionId }) => readVersion(tables, versionId) !== undefined);
  if (pack === undefined || extents.length === 0) return [];
  const compactionId = nextId(tables, "version");
  return [placedEvent(pack), { kind: "extentsMoved", chunkId: Number(pack.chunkId), extents, compactionId }];
}

/**
 * Returns the event that records a chunk without assigning it to any node. The masters learn which nodes have a replica
 * when the nodes report their inventories.
 */
function placedEvent({ chunkId, generation, lengthBytes, sha256 }: LabelledChunk): DomainEvent {
  const content = { generation, lengthBytes, sha256 };
  return { kind: "chunkPlaced", chunkId: Number(chunkId), ...content, nodeIds: [], confirmedNodeIds: [] };
}

import { create } from "@bufbuild/protobuf";
import type { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import type { Entry } from "@holdfast/proto/model/v1/model";
import {
  CreateFolderSchema,
  EmptyTrashSchema,
  MoveEntrySchema,
  PurgeEntrySchema,
  RestoreEntrySchema,
  TrashEntrySchema,
} from "@holdfast/proto/master/v1/master";
import { onBehalfOf } from "./actor.ts";
import { entryAfter } from "./entry-after.ts";
import { requireName } from "./name.ts";
import type { Caller, FileBytes, Masters, RequestScope } from "./ports.ts";

/** Moves an entry, renames it, or both. */
export interface MoveRequest {
  readonly entryId: bigint;
  /** 0 = same folder. */
  readonly targetParentId: bigint;
  /** Empty = same name. */
  readonly targetName: string;
  /** Expected revision; 0 = any. */
  readonly ifRevision: bigint;
  readonly conflict: ConflictPolicy;
}

/**
 * Changes of names and folders. Each call settles when the change is committed, and is idempotent by the scope's
 * request id.
 */
export interface Change {
  /** Errors: nameTaken, notFound, invalidArgument. */
  createFolder(
    caller: Caller,
    folder: {
      readonly parentId: bigint;
      readonly name: string;
      readonly keepExisting: boolean;
      /** Modification time of the original folder; 0 = unknown. */
      readonly modifiedAtMs?: bigint;
    },
    scope: RequestScope,
  ): Promise<Entry>;
  /** Errors: notFound, nameTaken, wouldCycle, versionConflict, invalidArgument. */
  moveEntry(caller: Caller, move: MoveRequest, scope: RequestScope): Promise<Entry>;
  /** Errors: notFound, notEmpty, versionConflict, invalidArgument (a root). */
  trashEntry(
    caller: Caller,
    entry: { readonly entryId: bigint; readonly onlyIfEmpty: boolean; readonly ifTag?: string | undefined },
    scope: RequestScope,
  ): Promise<void>;
  /** Errors: notFound, nameTaken. */
  restoreEntry(caller: Caller, entryId: bigint, scope: RequestScope): Promise<Entry>;
  /** Deletes permanently. Errors: notFound, invalidArgument (a root). */
  purgeEntry(caller: Caller, entryId: bigint, scope: RequestScope): Promise<void>;
  /** Deletes everything in the trash permanently. */
  emptyTrash(caller: Caller, scope: RequestScope): Promise<void>;
}

/** Implements `Change` with the masters' commands. */
export function createChange(masters: Masters, { groups }: FileBytes): Change {
  return {
    async createFolder(caller, folder, scope) {
      requireName(folder.name);
      const parentId = folder.parentId === 0n ? caller.rootEntryId : folder.parentId;
      const value = create(CreateFolderSchema, { ...folder, parentId, userId: caller.userId });
      const done = await groups.execute({ case: "createFolder", value }, onBehalfOf(caller, scope));
      return entryAfter(masters, { caller, entryId: done.outcome?.entryId ?? 0n, done }, scope);
    },

    async moveEntry(caller, move, scope) {
      if (move.targetName !== "") requireName(move.targetName);
      const value = create(MoveEntrySchema, { ...move, userId: caller.userId });
      const done = await masters.execute({ case: "moveEntry", value }, onBehalfOf(caller, scope));
      return entryAfter(masters, { caller, entryId: move.entryId, done }, scope);
    },

    async trashEntry(caller, { entryId, onlyIfEmpty, ifTag }, scope) {
      const value = create(TrashEntrySchema, { entryId, onlyIfEmpty, ifTag, userId: caller.userId });
      await masters.execute({ case: "trashEntry", value }, onBehalfOf(caller, scope));
    },

    async restoreEntry(caller, entryId, scope) {
      const value = create(RestoreEntrySchema, { entryId, userId: caller.userId });
      const done = await masters.execute({ case: "restoreEntry", value }, onBehalfOf(caller, scope));
      return entryAfter(masters, { caller, entryId, done }, scope);
    },

    async purgeEntry(caller, entryId, scope) {
      const value = create(PurgeEntrySchema, { entryId, userId: caller.userId });
      await masters.execute({ case: "purgeEntry", value }, onBehalfOf(caller, scope));
    },

    async emptyTrash(caller, scope) {
      const value = create(EmptyTrashSchema, { userId: caller.userId });
      await masters.execute({ case: "emptyTrash", value }, onBehalfOf(caller, scope));
    },
  };
}

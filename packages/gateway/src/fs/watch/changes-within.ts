import { create } from "@bufbuild/protobuf";
import { ignoringKinds, must } from "@holdfast/base";
import { ChangeSchema, type Change, type WatchResponse } from "@holdfast/proto/master/v1/watch";
import { EntryKind } from "@holdfast/proto/model/v1/model";
import { createCache } from "@holdfast/runtime";
import type { Requester } from "../requester.ts";

const knownMax = 10_000;

/** A message of a watch. */
export type FeedMessage = Pick<WatchResponse, "index" | "isReset" | "changes">;

/**
 * Filters an account's changes for a caller who is limited to one folder. Changes inside the folder are shown, and an
 * entry that leaves the folder is reported as gone. Each instance serves one watch, and must receive all of the
 * account's messages in order.
 *
 * The masters know only the current location of a folder, but a change may be old. A change is therefore shown only if
 * its folder has not been moved since.
 */
export class ChangesWithin {
  readonly #requester: Requester;
  readonly #folderId: bigint;
  /** Caches the results of `#insideSince`. It is cleared whenever a folder moves. */
  readonly #known = createCache<bigint, { readonly sinceIndex: bigint | undefined }>({ sizeMax: knownMax });

  constructor(requester: Requester) {
    this.#requester = requester;
    this.#folderId = requester.caller.access.folderId;
  }

  /**
   * Returns the part of a message that the caller may see, or a reset if it is unknown where a change happened. Errors:
   * unavailable, cancelled.
   */
  async visible({ index, isReset, changes }: FeedMessage): Promise<FeedMessage> {
    if (isReset || changes.some(movesFolder)) this.#known.clear();
    const insideIds = new Set<bigint>();
    for (const folderId of changes.flatMap(foldersOf)) {
      const sinceIndex = await this.#insideSince(folderId, index);
      if (sinceIndex === undefined) continue;
      if (sinceIndex > index) return { index, isReset: true, changes: [] };
      insideIds.add(folderId);
    }
    return { index, isReset, changes: changes.flatMap((change) => this.#shown(change, insideIds) ?? []) };
  }

  #shown({ change }: Change, insideIds: ReadonlySet<bigint>): Change | undefined {
    if (change.case === "comments")
      return insideIds.has(change.value.parentId) ? create(ChangeSchema, { change }) : undefined;
    if (change.case === "entryGone") {
      const { entryId, ownerId, parentId } = change.value;
      const value = { entryId, ownerId, parentId };
      return insideIds.has(parentId) ? create(ChangeSchema, { change: { case: "entryGone", value } }) : undefined;
    }
    if (change.case !== "entry" || change.value.entry === undefined) return undefined;
    const { entry, sourceParentId } = change.value;
    const { entryId, ownerId, parentId, trashedAtMs } = entry;
    const isTop = entryId === this.#folderId;
    const wasInside = insideIds.has(sourceParentId);
    if (trashedAtMs === 0n && (isTop || insideIds.has(parentId))) {
      const shown = isTop ? { ...entry, parentId: 0n } : entry;
      const value = { entry: shown, sourceParentId: wasInside ? sourceParentId : 0n };
      return create(ChangeSchema, { change: { case: "entry", value } });
    }
    if (!wasInside && !isTop) return undefined;
    const value = { entryId, ownerId, parentId: isTop ? 0n : sourceParentId };
    return create(ChangeSchema, { change: { case: "entryGone", value } });
  }

  /**
   * Returns a log index such that the given folder has been inside the caller's folder ever since that index. Returns
   * undefined if the given folder is outside the caller's folder.
   */
  async #insideSince(folderId: bigint, atLeastIndex: bigint): Promise<bigint | undefined> {
    if (folderId === 0n) return undefined;
    const known = this.#known.get(folderId);
    if (known !== undefined) return known.sinceIndex;
    const sinceIndex = await this.#requester
      .query("getEntry", { entryId: folderId, atLeastIndex })
      .then(
        ({ entry, ancestors }) =>
          [...ancestors, must(entry, "a found entry is in the answer")]
            .filter(({ entryId }) => entryId !== this.#folderId)
            .reduce((latest, { revision }) => (revision > latest ? revision : latest), 0n),
        ignoringKinds("notFound"),
      );
    this.#known.set(folderId, { sinceIndex });
    return sinceIndex;
  }
}

function movesFolder({ change }: Change): boolean {
  if (change.case !== "entry") return false;
  const { entry, sourceParentId } = change.value;
  return entry?.kind === EntryKind.FOLDER && entry.parentId !== sourceParentId;
}

/** Returns the folders in which a change happened. The id 0 stands for no folder. */
function foldersOf({ change }: Change): readonly bigint[] {
  if (change.case === "entry") return [change.value.sourceParentId, change.value.entry?.parentId ?? 0n];
  return change.case === "entryGone" || change.case === "comments" ? [change.value.parentId] : [];
}

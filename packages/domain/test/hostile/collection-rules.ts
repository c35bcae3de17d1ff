/** The invariants of albums and of links to several items. */
import { includesRole, roles, type Principal } from "@holdfast/base";
import type { SeededRandom } from "@holdfast/runtime/sim";
import { readLink, workingLink, type FoundLink } from "../../src/changes/sharing/link-access.ts";
import { readCounter } from "../../src/kernel/state.ts";
import { usersTable } from "../../src/kernel/users.ts";
import { idsIn } from "../../src/store/ordered-index.ts";
import type { DomainWorld } from "../../src/testing/domain-world.ts";
import { viewOf } from "../../src/tree/access/access.ts";
import { itemIdsOf, ownedCollectionsSet, readCollection } from "../../src/tree/access/collections.ts";
import { carriedAccessTable } from "../../src/tree/access/link-creators.ts";
import { linkIdsOf } from "../../src/tree/access/links.ts";
import { granteesSet, shareTable } from "../../src/tree/access/shares.ts";
import { roleOn, userIds, type Census, type CountedEntry } from "./census.ts";
import type { Step } from "./rules.ts";

/** Matches the kinds of the commands about collections. */
export const collectionSubject = /Collection|Album/;

/** The entries below this depth are all alike, and checking them would be slow. */
const depthMax = 6;

/** Returns the values for a command about one of an account's collections, which a random choice would rarely find. */
export function drawCollection(random: SeededRandom, { tables }: DomainWorld, userId: number): Record<string, unknown> {
  const ownIds = idsIn(tables, ownedCollectionsSet(random.chance(0.9) ? userId : random.pick(userIds)));
  const collection = ownIds.length > 0 && random.chance(0.85) ? readCollection(tables, random.pick(ownIds)) : undefined;
  const { collectionId = 0, granteeIds = [] } = collection ?? {};
  const pickAmong = (ids: readonly number[]) => (ids.length > 0 ? random.pick(ids) : undefined);
  return {
    collectionId,
    receiverId: pickAmong([...granteeIds, ...(collection ? linkIdsOf(tables, collectionId) : [])]),
    granteeId: pickAmong(granteeIds),
    entryIds: random.chance(0.4) ? pickAmong(itemIdsOf(tables, collectionId)) : undefined,
    ...(random.chance(0.9) && { consent: 3, isUploadOnly: false, allowsUploads: false }),
  };
}

/**
 * Returns a check that a collection holds no content, and gives access only to its items, only while its creator could
 * give that access, and only in a way that the item's managers can see. `note` reports what a run has covered.
 */
export function createCollectionCheck(note: (covered: string) => void) {
  return function* (step: Step): Generator<string> {
    const { world, sender, command, before, after } = step;
    const { tables } = world;
    if (collectionSubject.test(command.kind)) {
      if (sender.principal.kind !== "account" || sender.principal.folderId !== 0)
        yield "a visitor or an app password for one folder changed a collection";
      if (contentsOf(before) !== contentsOf(after)) yield "a change of a collection changed the files";
    }
    const entries = after.all.filter(({ depth }) => depth <= depthMax);
    for (let linkId = 1; linkId <= readCounter(tables, "id:user"); linkId++) {
      const link = readLink(tables, linkId);
      if (link?.parentLinkId !== undefined && readLink(tables, link.parentLinkId) === undefined)
        yield `item link ${linkId} has outlasted its link`;
      if (link === undefined || readCollection(tables, link.entryId) === undefined) continue;
      const visitor: Principal = { ...link, kind: "link", role: "viewer", visitorId: 1, senderName: "" };
      if (!workingLink(tables, visitor, world.atMs).ok) continue;
      for (const entry of entries.filter(({ entryId }) => viewOf(tables, visitor).find(entryId) !== undefined)) {
        note("an item read through a collection's link");
        if (!mayBeIncluded(step, link, entry)) yield `link ${linkId} of a collection opens entry ${entry.entryId}`;
      }
    }
    for (const { entryId } of entries)
      for (const granteeId of idsIn(tables, granteesSet(entryId))) {
        const { albumIds = [], role } = tables.get(shareTable, [entryId, granteeId]) ?? {};
        for (const albumId of albumIds) {
          note("an item shared through an album");
          const isShared = readCollection(tables, albumId)?.granteeIds.includes(granteeId) === true;
          if (!isShared || !itemIdsOf(tables, albumId).includes(entryId) || role !== roles.viewer)
            yield `album ${albumId} gives entry ${entryId} to ${granteeId}`;
        }
      }
  };
}

function contentsOf({ all }: Census): string {
  return all
    .map(({ entryId, parentId, isInTrash, versions }) => [entryId, parentId, isInTrash, versions.length])
    .join();
}

/** Whether an entry is an item, or is inside one and not restricted there, and the creator could link that item now. */
function mayBeIncluded({ world: { tables }, after }: Step, link: FoundLink, entry: CountedEntry): boolean {
  const { linkId, userId } = link;
  const itemIds = itemIdsOf(tables, link.entryId);
  for (let item: CountedEntry | undefined = entry; item?.isInTrash === false; item = after.byId.get(item.parentId)) {
    const { entryId, ownerId } = item;
    const owner = tables.get(usersTable, [ownerId]);
    const isEditorEnough =
      owner?.editorsMayLink === true || tables.get(carriedAccessTable, [entryId])?.sponsorId === userId;
    const mayLink = includesRole(roleOn(item, userId), isEditorEnough ? roles.editor : roles.manager);
    const isShownOnItem = linkIdsOf(tables, entryId).some((id) => readLink(tables, id)?.parentLinkId === linkId);
    if (itemIds.includes(entryId) && mayLink && isShownOnItem && owner?.isDisabled === false) return true;
    if (item.restrictedId === entryId) break;
  }
  return false;
}

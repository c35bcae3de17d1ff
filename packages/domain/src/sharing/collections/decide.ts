/** The decisions about collections. Those that concern many items stop after one step, and report how much is left. */
import { collectionItemsMax, must, normaliseName, ok, phrase, type AccountPrincipal } from "@holdfast/base";
import { AccessConsent } from "@holdfast/proto/model/v1/model";
import { checkShareable, findGrantee } from "../../changes/sharing/sharing.ts";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideContext, DecideResult, Decision } from "../../kernel/decision.ts";
import { createDraft, type Draft } from "../../kernel/draft.ts";
import type { EventOf } from "../../kernel/events.ts";
import { batchCostMax, type MayDraft } from "../../kernel/feature.ts";
import { isGuestId } from "../../kernel/guests.ts";
import { profileOf } from "../../kernel/profiles.ts";
import { decided, invalid, notFound, refuse, refuseVerbatim, type Refused } from "../../kernel/refusals.ts";
import { nextId } from "../../kernel/state.ts";
import { idsIn, orderedCount, orderedFirstWithPrefix } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { idAtEnd, idKey } from "../../store/time-key.ts";
import { aliveEntry } from "../../tree/access/access.ts";
import {
  albumSharesSet,
  goneCollectorsSet,
  goneParentLinksSet,
  itemIdsOf,
  itemLinksSet,
  ownedCollectionsSet,
  readCollection,
  type Collection,
} from "../../tree/access/collections.ts";
import { linkIdsOf, linkTable } from "../../tree/access/links.ts";
import { entryTable } from "../../tree/entries/entries.ts";
import { checkEntryName } from "../../tree/entries/entry-names.ts";
import { firstIds } from "../../tree/entries/ids.ts";
import { checkAppPassword, decideNewLink, linkEnding } from "../links/decide.ts";
import { endingGrant, granting, receiverIdsOf } from "./grants.ts";

const collectionsOfOwnerMax = 1000;
/** These two limits bound the work for one item. */
const linksOfCollectionMax = 5;
const granteesOfAlbumMax = 20;
/** Links and shares change more rows than most events do. */
const stepEventsMax = batchCostMax / 4;
const stepRowsMax = 1000;

type Context = Pick<DecideContext, "atMs"> & MayDraft & { readonly account: AccountPrincipal };
type Existing = Context & { readonly collection: Collection };
type Optional = Context & { readonly collection: Collection | undefined };

/** A step always does some work, so that repeating a command comes to an end. */
function isFull(draft: Draft): boolean {
  const { length } = draft.events;
  return length >= stepEventsMax || draft.rowCount() >= stepRowsMax || (length > 0 && draft.tables.meter.isSliceFull());
}

/** Handles as many ids as fit into one step, and returns those ids or the first refusal. */
function forFirst(
  draft: Draft,
  entryIds: readonly number[],
  handle: (entryId: number) => Refused | void,
): Refused | { readonly ok: true; readonly handledIds: readonly number[]; readonly leftCount: number } {
  if (entryIds.length > collectionItemsMax) return tooManyItems;
  let count = 0;
  for (const entryId of entryIds) {
    const refusal = handle(entryId);
    if (refusal !== undefined) return refusal;
    count++;
    if (isFull(draft) || draft.tables.meter.isSliceFull()) break;
  }
  return { ok: true, handledIds: [...new Set(entryIds.slice(0, count))], leftCount: entryIds.length - count };
}

const tooManyItems = refuse(
  "precondition",
  phrase("An album or a link can have at most {limit} items, including those in the trash.", {
    limit: collectionItemsMax,
  }),
);

function changing(collection: Omit<Collection, "createdAtMs">, changes = {}): EventOf<"collectionSet"> {
  const { collectionId, ownerId, name, isAlbum, granteeIds } = { ...collection, ...changes };
  return { kind: "collectionSet", collectionId, ownerId, name, isAlbum, granteeIds };
}

/** Returns the event that changes with whom an album is shared. */
export function withGrantees(collection: Collection, granteeIds: readonly number[]): EventOf<"collectionSet"> {
  return changing(collection, { granteeIds });
}

/** Returns the collection of the request, after adding a new one to the draft if the request names none. */
function existingOrNew(
  draft: Draft,
  { name, isAlbum }: Pick<Collection, "name" | "isAlbum">,
  { account: { userId: ownerId }, collection }: Optional,
): Refused | { readonly ok: true; readonly collection: Collection } {
  if (collection !== undefined) return { ok: true, collection };
  const { tables } = draft;
  if (isGuestId(tables, ownerId)) return refuse("denied", "Guests cannot create albums or links.");
  if (orderedCount(tables, ownedCollectionsSet(ownerId)) >= collectionsOfOwnerMax)
    return refuse(
      "precondition",
      phrase("You can have at most {limit} albums and links to several items. Delete one first.", {
        limit: collectionsOfOwnerMax,
      }),
    );
  const collectionId = nextId(tables, "entry");
  draft.add([changing({ collectionId, ownerId, name: normaliseName(name), isAlbum, granteeIds: [] })]);
  return checkEntryName(name) ?? { ok: true, collection: must(readCollection(tables, collectionId), "it was added") };
}

/**
 * Adds items that the account can read. An album also takes items that one of its links or grantees cannot get, and
 * `getCollection` names them. Any other collection exists only for its link, so it refuses such an item.
 */
export function decideAddToCollection(
  tables: TableReader,
  { name, entryIds, consent, appPasswordSha256 }: CommandOf<"addToCollection">,
  context: Optional,
): DecideResult {
  const draft = createDraft(tables, context);
  const target = existingOrNew(draft, { name, isAlbum: true }, context);
  if (!target.ok) return target;
  const { collection } = target;
  const { collectionId } = collection;
  const presentIds = new Set(itemIdsOf(tables, collectionId));
  const excess = new Set([...presentIds, ...entryIds]).size - collectionItemsMax;
  const goneIds = excess > 0 ? [...presentIds].filter((id) => tables.get(entryTable, [id]) === undefined) : [];
  if (excess > goneIds.length) return tooManyItems;
  const receiverIds = receiverIdsOf(tables, collection);
  const step = forFirst(draft, entryIds, (entryId) => {
    const found = aliveEntry("read", entryId)(draft.tables, context.account);
    const refusal = found.ok ? checkShareable(tables, found.value) : found;
    if (refusal !== undefined) return refusal;
    for (const receiverId of receiverIds) {
      const granted = granting(draft.tables, { collectionId, receiverId, entryId }, { ...context, appPasswordSha256 });
      if (granted.ok) draft.add(granted.value);
      else if (!collection.isAlbum) return granted;
    }
    return undefined;
  });
  if (!step.ok) return step;
  const addedIds = step.handledIds.filter((id) => !presentIds.has(id));
  if (addedIds.length > 0) draft.add([{ kind: "collectionItemsChanged", collectionId, addedIds, removedIds: goneIds }]);
  const outcome = { entryId: collectionId, leftCount: step.leftCount };
  return (
    checkAppPassword(tables, { appPasswordSha256 }, collection.ownerId) ??
    checkConsent(tables, collection, consent) ??
    ok({ events: draft.events, outcome })
  );
}

function checkConsent(tables: TableReader, collection: Collection, consent: AccessConsent): Refused | undefined {
  const { collectionId, name, granteeIds } = collection;
  if (consent !== AccessConsent.PUBLIC && linkIdsOf(tables, collectionId).length > 0)
    return refuseVerbatim(
      "precondition",
      phrase("“{name}” has a public link, which will include the added items.", { name }),
      "Publishing",
    );
  if (consent !== AccessConsent.NONE || granteeIds.length === 0) return undefined;
  const message = phrase("“{name}” is shared with other people, who will see the added items.", { name });
  return refuseVerbatim("precondition", message, "AccessChange");
}

/** Gives items to a new link or grantee. It skips those that the account may not give. Errors: `notFound`. */
export function decideGrantCollection(
  tables: TableReader,
  { collectionId, receiverId, entryIds }: CommandOf<"grantCollection">,
  context: Existing,
): DecideResult {
  if (!receiverIdsOf(tables, context.collection).includes(receiverId)) return notFound("share");
  const draft = createDraft(tables, context);
  const presentIds = new Set(itemIdsOf(tables, collectionId));
  const step = forFirst(draft, entryIds, (entryId) => {
    const granted = presentIds.has(entryId) && granting(draft.tables, { collectionId, receiverId, entryId }, context);
    if (granted !== false && granted.ok) draft.add(granted.value);
  });
  return step.ok ? ok({ events: draft.events, outcome: { leftCount: step.leftCount } }) : step;
}

/** Removes items, together with the access that the collection gave to them. */
export function decideRemoveFromCollection(
  tables: TableReader,
  { collectionId, entryIds }: CommandOf<"removeFromCollection">,
  context: Existing,
): DecideResult {
  const draft = createDraft(tables, context);
  const receiverIds = receiverIdsOf(tables, context.collection);
  const step = forFirst(draft, entryIds, (entryId) => {
    for (const receiverId of receiverIds)
      draft.add(endingGrant(draft.tables, { collectionId, receiverId, entryId }, context.account.userId));
  });
  if (!step.ok) return step;
  const presentIds = new Set(itemIdsOf(tables, collectionId));
  const removedIds = step.handledIds.filter((id) => presentIds.has(id));
  if (removedIds.length > 0) draft.add([{ kind: "collectionItemsChanged", collectionId, addedIds: [], removedIds }]);
  return ok({ events: draft.events, outcome: { leftCount: step.leftCount } });
}

/** Creates a link to a collection or to a new, empty one. Errors: those of `decideNewLink`. */
export function decideCreateCollectionLink(
  tables: TableReader,
  { name, link }: CommandOf<"createCollectionLink">,
  context: Optional,
): DecideResult {
  if (link === undefined) return invalid("The settings of the link are missing");
  const draft = createDraft(tables, context);
  const target = existingOrNew(draft, { name, isAlbum: false }, context);
  if (!target.ok) return target;
  const { collectionId: entryId } = target.collection;
  if (linkIdsOf(tables, entryId).length >= linksOfCollectionMax)
    return refuse(
      "precondition",
      phrase("An album or a selection can have at most {limit} public links. Revoke one first.", {
        limit: linksOfCollectionMax,
      }),
    );
  const created = decideNewLink(tables, { ...link, kind: "createLink", entryId }, context);
  if (!created.ok) return created;
  return ok({ events: [...draft.events, ...created.value.events], outcome: { ...created.value.outcome, entryId } });
}

/** Renames a collection. Errors: `invalidArgument`. */
export function decideRenameCollection(collection: Collection, name: string): DecideResult {
  return checkEntryName(name) ?? decided(changing(collection, { name: normaliseName(name) }));
}

/** Adds grantees to an album. Errors: `notFound`, `invalidArgument`, `precondition`. */
export function decideShareAlbum(
  tables: TableReader,
  { granteeIds, granteeNames }: CommandOf<"shareAlbum">,
  { collection }: Existing,
): DecideResult {
  if (!collection.isAlbum) return invalid("Only an album can be shared with people");
  const namedIds = new Set<number>();
  for (const idOrName of [...granteeIds, ...granteeNames].slice(0, granteesOfAlbumMax)) {
    const grantee = findGrantee(tables, idOrName);
    if (!grantee.ok) return grantee;
    if (grantee.value !== collection.ownerId) namedIds.add(grantee.value);
  }
  const ids = new Set([...collection.granteeIds.filter((id) => profileOf(tables, id) !== undefined), ...namedIds]);
  if (Math.max(ids.size, granteeIds.length + granteeNames.length) <= granteesOfAlbumMax)
    return ok({ events: [withGrantees(collection, [...ids])], outcome: { granteeIds: [...namedIds] } });
  return refuse(
    "precondition",
    phrase("An album can be shared with at most {limit} people and groups. Share it with a group instead.", {
      limit: granteesOfAlbumMax,
    }),
  );
}

/** Ends the shares of an album whose keys begin with `prefix`. Returns false if they do not fit into the step. */
function endShares(draft: Draft, { collectionId, ownerId }: Collection, prefix: Uint8Array): boolean {
  for (;;) {
    const key = orderedFirstWithPrefix(draft.tables, albumSharesSet(collectionId), prefix);
    if (key === undefined || isFull(draft)) return key === undefined;
    const grant = { collectionId, receiverId: idAtEnd(key.subarray(0, -8)), entryId: idAtEnd(key) };
    draft.add(endingGrant(draft.tables, grant, ownerId));
  }
}

/** Removes a grantee's shares first, so that the album lists the grantee for as long as any share is left. */
export function decideUnshareAlbum(
  tables: TableReader,
  { granteeId }: CommandOf<"unshareAlbum">,
  context: Existing,
): DecideResult {
  const { collection } = context;
  if (!collection.granteeIds.includes(granteeId)) return notFound("share");
  const draft = createDraft(tables, context);
  const isDone = endShares(draft, collection, idKey(granteeId));
  const otherIds = collection.granteeIds.filter((id) => id !== granteeId);
  if (isDone) draft.add([withGrantees(collection, otherIds)]);
  return ok({ events: draft.events, outcome: { leftCount: isDone ? 0 : 1 } });
}

/** Returns the next step in deleting a collection. Its links stop working with the first step. */
export function deletionStep(tables: TableReader, collection: Collection, context: MayDraft): Decision {
  const { collectionId, ownerId } = collection;
  const draft = createDraft(tables, context);
  for (const linkId of linkIdsOf(tables, collectionId))
    draft.add(linkEnding(tables, { linkId, entryId: collectionId }, ownerId));
  const isDone = endShares(draft, collection, new Uint8Array(0));
  if (isDone && collection.isAlbum) draft.add([{ kind: "albumDeleted", collectionId }]);
  return { events: draft.events, outcome: { leftCount: isDone ? 0 : 1 } };
}

/** Decides the controller's next step in removing the item links of revoked links, and the collections of deleted accounts. */
export function decideTidyCollections(tables: TableReader, context: MayDraft): Decision {
  const [parentLinkId] = firstIds(tables, goneParentLinksSet, 1);
  if (parentLinkId === undefined) {
    const [collectionId = 0] = firstIds(tables, goneCollectorsSet, 1).flatMap((userId) =>
      idsIn(tables, ownedCollectionsSet(userId)),
    );
    const collection = readCollection(tables, collectionId);
    return { events: collection ? deletionStep(tables, collection, context).events : [], outcome: {} };
  }
  const draft = createDraft(tables, context);
  for (const linkId of firstIds(tables, itemLinksSet(parentLinkId), stepEventsMax)) {
    const { entryId } = must(tables.get(linkTable, [linkId]), "a listed link exists");
    if (!isFull(draft)) draft.add(linkEnding(tables, { linkId, entryId }, 0));
  }
  return { events: draft.events, outcome: {} };
}

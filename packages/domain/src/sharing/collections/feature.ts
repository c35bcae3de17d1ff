import { counted, ok, safeInteger } from "@holdfast/base";
import { ownCollection } from "../../changes/sharing/link-access.ts";
import { defineCommand, defineController, defineEvent, defineQuery, unannounced } from "../../kernel/feature.ts";
import { profileName } from "../../kernel/profiles.ts";
import { optional, wholeAccount } from "../../kernel/resources.ts";
import { userName } from "../../kernel/users.ts";
import { ownView } from "../../tree/access/access.ts";
import {
  deleteCollection,
  evolveCollectionItemsChanged,
  evolveCollectionSet,
  setShareAlbums,
} from "../../tree/access/evolve-collections.ts";
import { entryName } from "../../tree/entries/entry-names.ts";
import {
  decideAddToCollection,
  decideCreateCollectionLink,
  decideGrantCollection,
  decideRemoveFromCollection,
  decideRenameCollection,
  decideShareAlbum,
  decideTidyCollections,
  decideUnshareAlbum,
  deletionStep,
} from "./decide.ts";
import { getCollection, listCollections } from "./queries.ts";

interface Named {
  readonly collectionId: number;
}

const existing = ({ collectionId }: Named) => ({ account: wholeAccount, collection: ownCollection(collectionId) });

const existingOrNew = ({ collectionId }: Named) => ({
  account: wholeAccount,
  collection: collectionId === 0 ? optional<never>(undefined) : ownCollection(collectionId),
});

/** A collection gives no access itself, so only the events of its links and shares are announced and audited. */
const aboutCollection = { ...unannounced, since: "third", audit: "none" } as const;

/** Albums and links to several items. `tree/access/collections.ts` explains how they give access. */
export const collectionsFeature = [
  defineCommand("addToCollection", {
    since: "third",
    onFullDisk: "refuse",
    identify: ({ collectionId, name, entryIds }) => [collectionId, name, entryIds],
    access: existingOrNew,
    decide: decideAddToCollection,
  }),
  defineCommand("grantCollection", {
    since: "third",
    onFullDisk: "refuse",
    identify: ({ collectionId, receiverId }) => [collectionId, receiverId],
    access: existing,
    decide: decideGrantCollection,
  }),
  defineCommand("removeFromCollection", {
    since: "third",
    onFullDisk: "allow",
    identify: ({ collectionId, entryIds }) => [collectionId, entryIds],
    access: existing,
    decide: decideRemoveFromCollection,
  }),
  defineCommand("createCollectionLink", {
    since: "third",
    onFullDisk: "refuse",
    identify: ({ collectionId, name, link }) => [collectionId, name, link?.expiresAtMs, link?.visitorsMax],
    access: existingOrNew,
    decide: decideCreateCollectionLink,
  }),
  defineCommand("renameCollection", {
    since: "third",
    onFullDisk: "allow",
    identify: ({ collectionId, name }) => [collectionId, name],
    access: existing,
    decide: (_tables, { name }, { collection }) => decideRenameCollection(collection, name),
  }),
  defineCommand("shareAlbum", {
    since: "third",
    onFullDisk: "refuse",
    identify: ({ collectionId, granteeIds, granteeNames }) => [collectionId, granteeIds, granteeNames],
    access: existing,
    decide: decideShareAlbum,
  }),
  defineCommand("unshareAlbum", {
    since: "third",
    onFullDisk: "allow",
    identify: ({ collectionId, granteeId }) => [collectionId, granteeId],
    access: existing,
    decide: decideUnshareAlbum,
  }),
  defineCommand("deleteCollection", {
    since: "third",
    onFullDisk: "allow",
    identify: ({ collectionId }) => [collectionId],
    access: existing,
    decide: (tables, _command, context) => ok(deletionStep(tables, context.collection, context)),
  }),

  defineEvent("collectionSet", {
    ...aboutCollection,
    evolve: evolveCollectionSet,
    describe: ({ collectionId, ownerId }, tables) => `Collection ${collectionId} of ${userName(tables, ownerId)} saved`,
  }),
  defineEvent("collectionItemsChanged", {
    ...aboutCollection,
    evolve: evolveCollectionItemsChanged,
    describe: ({ collectionId, addedIds, removedIds }) =>
      `${counted(addedIds.length, "item")} added to collection ${collectionId}, and ${removedIds.length} removed`,
  }),
  defineEvent("albumDeleted", {
    ...aboutCollection,
    evolve: deleteCollection,
    describe: ({ collectionId }) => `Collection ${collectionId} deleted`,
  }),
  defineEvent("shareAlbumsSet", {
    ...aboutCollection,
    evolve: setShareAlbums,
    describe: ({ entryId, granteeId, albumIds }, tables) =>
      `${entryName(tables, entryId)} is shared with ${profileName(tables, granteeId)} through ${counted(albumIds.length, "album")}`,
  }),

  defineQuery("listCollections", {
    access: () => ({ account: wholeAccount }),
    answer: (tables, _request, { account }) => listCollections(tables, account),
    files: "none",
  }),
  defineQuery("getCollection", {
    access: ({ collectionId }) => ({
      ...existing({ collectionId: safeInteger(collectionId, "collection_id") }),
      view: ownView,
    }),
    answer: (tables, _request, context) => getCollection(tables, context),
    files: "none",
  }),

  defineController("orphaned-collections", {
    interval: "purgeIntervalMs",
    dueAtMs: "never",
    decide: decideTidyCollections,
  }),
];

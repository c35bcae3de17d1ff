import type { CollectionService } from "@holdfast/proto/sharing/v1/collections";
import { Collections } from "../../fs/write/collections.ts";
import type { Handlers } from "../call.ts";
import { sharingOf } from "./link-service.ts";

/** Handles albums and links to several items. `getCollection` requires write permission, because it reveals link URLs. */
export const collectionHandlers: Handlers<typeof CollectionService> = {
  listCollections: { requires: "readAll", handle: (_request, { query }) => query("listCollections", {}) },
  getCollection: { requires: "writeAll", handle: ({ collectionId }, call) => sharingOf(call).collection(collectionId) },
  addToCollection: {
    requires: "writeAll",
    async handle({ collectionId: givenId, name, consent, entryIds }, { requester, query, caller }) {
      const before = givenId === 0n ? [] : (await query("getCollection", { collectionId: givenId })).entryIds;
      // The items are added in steps, so a missing item must be found before the first of them.
      await query("getTree", { entryIds, isCheck: true });
      const appPasswordSha256 = caller.access.isApp ? caller.tokenSha256 : undefined;
      const target = { collectionId: givenId, name, consent, appPasswordSha256 };
      const collectionId = await new Collections(requester).add(target, entryIds);
      const { withheldEntries } = await query("getCollection", { collectionId });
      const requestedIds = new Set(entryIds);
      return {
        collectionId,
        addedCount: new Set([...before, ...entryIds]).size - before.length,
        withheldEntries: withheldEntries.filter(({ entryId }) => requestedIds.has(entryId)),
      };
    },
  },
  removeFromCollection: {
    requires: "writeAll",
    handle: ({ collectionId, entryIds }, { requester }) => new Collections(requester).remove(collectionId, entryIds),
  },
  renameCollection: { requires: "writeAll", handle: (request, { execute }) => execute("renameCollection", request) },
  shareAlbum: {
    requires: "writeAll",
    async handle(request, { requester, execute }) {
      const { granteeIds = [] } = (await execute("shareAlbum", request)).outcome ?? {};
      await new Collections(requester).grant(request.collectionId, granteeIds);
    },
  },
  unshareAlbum: {
    requires: "writeAll",
    handle: ({ collectionId, granteeId }, { requester }) => new Collections(requester).unshare(collectionId, granteeId),
  },
  deleteCollection: {
    requires: "writeAll",
    handle: ({ collectionId }, { requester }) => new Collections(requester).delete(collectionId),
  },
};

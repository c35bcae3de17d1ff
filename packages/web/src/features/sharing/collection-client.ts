import { createClient } from "@connectrpc/connect";
import { CollectionService } from "@holdfast/proto/sharing/v1/collections";
import { useQuery } from "../../lib/query.ts";
import { translated, transport } from "../../lib/rpc.ts";

export const collections = translated(createClient(CollectionService, transport));

/** Loads the user's albums and links to several items, and the albums that are shared with the user. */
export function useCollections() {
  return useQuery({
    // Changing a link reloads everything under this key.
    queryKey: ["links", "collections"],
    queryFn: async ({ signal }) => (await collections.listCollections({}, { signal })).collections,
  });
}

/** Loads one of the user's collections with its links. */
export function useCollection(collectionId: number) {
  return useQuery({
    queryKey: ["links", "collection", collectionId],
    queryFn: ({ signal }) => collections.getCollection({ collectionId: BigInt(collectionId) }, { signal }),
  });
}

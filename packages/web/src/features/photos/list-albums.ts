import { ignoringKinds } from "@holdfast/base";
import type { Profile } from "@holdfast/proto/model/v1/model";
import { useQuery } from "../../lib/query.ts";
import { drive } from "../../lib/rpc.ts";
import { useSession } from "../auth/session.ts";
import { entryFromWire } from "../files/model/entry.ts";
import { collections } from "../sharing/collection-client.ts";

/** Each folder at this path in My files is listed among the albums. */
const albumsPath = "/Albums";

export interface Album {
  readonly id: number;
  readonly name: string;
  /** Whether it is one of the user's albums, an album that is shared with the user, or an ordinary folder. */
  readonly kind: "own" | "received" | "folder";
  readonly owner?: Profile | undefined;
}

/** Loads the albums, sorted by name. */
export function useAlbums() {
  const email = useSession((state) => state.signedIn?.email);
  return useQuery({
    queryKey: ["albums"],
    async queryFn({ signal }): Promise<readonly Album[]> {
      const [listed, folders] = await Promise.all([collections.listCollections({}, { signal }), listFolders(signal)]);
      const albums = listed.collections
        .filter(({ isAlbum }) => isAlbum)
        .map(({ collectionId, name, owner }): Album => {
          return { id: Number(collectionId), name, owner, kind: owner?.email === email ? "own" : "received" };
        });
      const { compare } = new Intl.Collator(undefined, { numeric: true });
      return [...albums, ...folders].sort((one, other) => compare(one.name, other.name));
    },
  });
}

async function listFolders(signal: AbortSignal): Promise<readonly Album[]> {
  const found = await drive.getEntry({ path: albumsPath }, { signal }).catch(ignoringKinds("notFound"));
  const parent = found?.entry && entryFromWire(found.entry);
  if (parent?.kind !== "folder") return [];
  const albums: Album[] = [];
  for (let cursor: Uint8Array = new Uint8Array(); ;) {
    const page = await drive.listFolder({ folderId: BigInt(parent.id), cursor }, { signal });
    const folders = page.entries.map(entryFromWire).filter(({ kind }) => kind === "folder");
    albums.push(...folders.map(({ id, name }): Album => ({ id, name, kind: "folder" })));
    ({ cursor } = page);
    // A listing begins with the folders.
    if (cursor.length === 0 || folders.length < page.entries.length) return albums;
  }
}

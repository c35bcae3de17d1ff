import { ignoringKinds } from "@holdfast/base";
import { useQuery } from "../../lib/query.ts";
import { drive } from "../../lib/rpc.ts";
import { entryFromWire, type DriveEntry } from "../files/model/entry.ts";

/** Each folder at this path in My files is an album. */
export const albumsPath = "/Albums";

/** Loads the user's albums, sorted by name. */
export function useAlbums() {
  return useQuery({ queryKey: ["albums"], queryFn: ({ signal }) => listAlbums(signal) });
}

async function listAlbums(signal: AbortSignal): Promise<readonly DriveEntry[]> {
  const found = await drive.getEntry({ path: albumsPath }, { signal }).catch(ignoringKinds("notFound"));
  const parent = found?.entry && entryFromWire(found.entry);
  if (parent?.kind !== "folder") return [];
  const albums: DriveEntry[] = [];
  for (let cursor: Uint8Array = new Uint8Array(); ;) {
    const page = await drive.listFolder({ folderId: BigInt(parent.id), cursor }, { signal });
    const folders = page.entries.map(entryFromWire).filter(({ kind }) => kind === "folder");
    albums.push(...folders);
    ({ cursor } = page);
    // A listing begins with the folders.
    if (cursor.length === 0 || folders.length < page.entries.length) return albums;
  }
}

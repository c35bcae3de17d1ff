/** Reads the owner's files through Holdfast's own API. Every file is downloaded and hashed. */
import { hash } from "node:crypto";
import { EntryKind, type Entry } from "@holdfast/proto/model/v1/model";
import type { EdgeClient } from "@holdfast/tests-harness";
import type { Sha1, Tree } from "./judge.ts";

type ListPage = (folderId: bigint, cursor: Uint8Array) => Promise<{ entries: Entry[]; cursor: Uint8Array }>;

async function walk(list: ListPage, folderId: bigint, prefix = ""): Promise<[path: string, entry: Entry][]> {
  const found: [string, Entry][] = [];
  let cursor: Uint8Array = new Uint8Array();
  do {
    const page = await list(folderId, cursor);
    for (const entry of page.entries) {
      const path = prefix + entry.name + (entry.kind === EntryKind.FOLDER ? "/" : "");
      found.push([path, entry]);
      if (entry.kind === EntryKind.FOLDER) found.push(...(await walk(list, entry.entryId, path)));
    }
    ({ cursor } = page);
  } while (cursor.length > 0);
  return found;
}

async function download({ origin, token }: EdgeClient, entryId: bigint, versionId: bigint): Promise<Sha1> {
  const url = `${origin}/api/v1/files/${entryId}/content?version=${versionId}`;
  const response = await fetch(url, { headers: { Authorization: `Bearer ${token}` } });
  if (!response.ok) throw new Error(`${url} was answered with ${response.status}: ${await response.text()}`);
  return hash("sha1", await response.bytes());
}

function walkFolder({ drive }: EdgeClient, topId: bigint): ReturnType<typeof walk> {
  return walk((folderId, cursor) => drive.listFolder({ folderId, cursor }), topId);
}

/** The current contents below a folder. */
export async function readTree(owner: EdgeClient, folderId: bigint): Promise<Tree> {
  const tree = new Map<string, Sha1>();
  for (const [path, { entryId, versionId }] of await walkFolder(owner, folderId))
    tree.set(path, path.endsWith("/") ? "" : await download(owner, entryId, versionId));
  return tree;
}

/** The older versions below a folder, and all versions in the trash. */
export async function readRecoverable(owner: EdgeClient, folderId: bigint): Promise<ReadonlySet<Sha1>> {
  const { drive } = owner;
  const found = new Set<Sha1>();
  const alive = await walkFolder(owner, folderId);
  const trashed = await walk((id, cursor) => drive.listTrash({ folderId: id, cursor }), 0n);
  const currentIds = new Set(alive.map(([, { versionId }]) => versionId));
  for (const [, { entryId, kind }] of [...alive, ...trashed]) {
    if (kind === EntryKind.FOLDER) continue;
    for (const { versionId } of (await drive.listVersions({ entryId })).versions)
      if (!currentIds.has(versionId)) found.add(await download(owner, entryId, versionId));
  }
  return found;
}

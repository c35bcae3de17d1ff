/** The steps that the rewind tests with real clients share. */
import { hash, randomUUID } from "node:crypto";
import { readdir, readFile } from "node:fs/promises";
import path from "node:path";
import { EntryKind } from "@holdfast/proto/model/v1/model";
import { type Rewind, RewindState } from "@holdfast/proto/rewind/v1/model";
import { type EdgeClient, waitFor } from "@holdfast/tests-harness";
import { expect } from "vitest";

/** The SHA-256 of each file below a folder, or "folder", by relative path. */
export type Hashes = Record<string, string>;

/** Returns the hashes that the server has recorded. */
export async function storedHashes(client: EdgeClient, folderId: bigint, prefix = ""): Promise<Hashes> {
  const hashes: Hashes = {};
  let cursor: Uint8Array = new Uint8Array();
  do {
    const page = await client.drive.listFolder({ folderId, cursor });
    for (const { name, kind, entryId, sha256 } of page.entries) {
      const isFolder = kind === EntryKind.FOLDER;
      hashes[prefix + name] = isFolder ? "folder" : Buffer.from(sha256).toString("hex");
      if (isFolder) Object.assign(hashes, await storedHashes(client, entryId, `${prefix}${name}/`));
    }
    cursor = page.cursor;
  } while (cursor.length > 0);
  return hashes;
}

/** Hashes the files below a local folder. */
export async function localHashes(folder: string): Promise<Hashes> {
  const hashes: Hashes = {};
  for (const entry of await readdir(folder, { recursive: true, withFileTypes: true })) {
    const file = path.join(entry.parentPath, entry.name);
    hashes[path.relative(folder, file)] = entry.isFile() ? hash("sha256", await readFile(file)) : "folder";
  }
  return hashes;
}

/** Returns the paths at which two trees differ. */
export function differingPaths(found: Hashes, expected: Hashes): string[] {
  return Object.keys({ ...found, ...expected })
    .filter((name) => found[name] !== expected[name])
    .toSorted();
}

/** Returns the server's date, by creating a folder in the root folder. */
export async function takeDate({ drive }: EdgeClient): Promise<bigint> {
  return (await drive.createFolder({ name: randomUUID() })).entry?.createdAtMs ?? 0n;
}

/** Waits until a rewind has ended, and checks which paths it has skipped. Requests fail during an election. */
export async function untilRewound(
  { rewinds }: EdgeClient,
  rewindId: bigint,
  skippedPaths: readonly string[] = [],
): Promise<Rewind | undefined> {
  const hasEnded = async (): Promise<boolean> => {
    const answer = await rewinds.getRewind({ rewindId }).catch(() => undefined);
    return answer !== undefined && answer.rewind?.state !== RewindState.RUNNING;
  };
  await waitFor("the end of the rewind", hasEnded, 600_000);
  const { rewind, skipped } = await rewinds.getRewind({ rewindId });
  expect([rewind?.state, skipped.map((change) => change.path)]).toEqual([RewindState.DONE, skippedPaths]);
  return rewind;
}

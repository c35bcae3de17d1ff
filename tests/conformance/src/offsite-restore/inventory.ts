/** Reads everything that users can see, so that the drill can compare two clusters. */
import { hash } from "node:crypto";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { GetObjectCommand, ListObjectVersionsCommand } from "@aws-sdk/client-s3";
import { EntryKind, type Entry } from "@holdfast/proto/model/v1/model";
import type { EdgeClient } from "@holdfast/tests-harness";
import { expect } from "vitest";
import { listFiles } from "./destinations.ts";
import { lockedBucket, s3ClientOf, teamName, type Credentials, type People } from "./fill.ts";

/** A description of each item, by its path from the owner's name. Only a file has `sha256`, of its downloaded content. */
export type Inventory = Record<string, { readonly sha256?: string; readonly [detail: string]: unknown }>;

/** Downloads every version of every file, and lists all shares, links and locks. */
export async function takeInventory(people: People, credentials: Credentials): Promise<Inventory> {
  const { ada, bob } = people;
  const inventory: Inventory = {};
  const team = (await ada.share.listSharedWithMe({})).shares.find(({ entry }) => entry?.name === teamName)?.entry;
  await addFolder(inventory, ada, team?.entryId ?? 0n, teamName);
  for (const client of [ada, bob]) {
    await addFolder(inventory, client, client.rootId, client.email);
    const { entries } = await client.drive.listTrash({});
    const { shares } = await client.share.listSharedWithMe({});
    for (const { entryId, name, sha256 } of entries)
      inventory[`${client.email}/${name} (${entryId} in the trash)`] = { trashedSha256: sha256 };
    inventory[`other items of ${client.email}`] = {
      received: shares.map(({ entry }) => [entry?.entryId, entry?.name, entry?.role]),
    };
  }
  inventory["the public link"] = {
    content: await hashOf(await fetch(`${ada.origin}${credentials.linkPath}/download`)),
  };
  inventory["the bucket"] = await readBucket(people, credentials);
  return inventory;
}

async function addFolder(
  inventory: Inventory,
  client: EdgeClient,
  folderId: bigint,
  folderPath: string,
): Promise<void> {
  if (folderId !== client.rootId)
    inventory[`${folderPath}/`] = { shares: (await client.share.listShares({ entryId: folderId })).shares };
  const entries: Entry[] = [];
  for (let cursor: Uint8Array | undefined; cursor?.length !== 0;) {
    const page = await client.drive.listFolder({ folderId, limit: 500, ...(cursor && { cursor }) });
    entries.push(...page.entries);
    cursor = page.cursor;
  }
  for (const entry of entries) {
    const entryPath = `${folderPath}/${entry.name}`;
    if (entry.kind === EntryKind.FOLDER) await addFolder(inventory, client, entry.entryId, entryPath);
    else inventory[entryPath] = await describeFile(client, entry);
  }
}

async function describeFile(client: EdgeClient, entry: Entry): Promise<Inventory[string]> {
  const { entryId, modifiedAtMs, locks, isShared, hasLink } = entry;
  const versions = [];
  for (const version of (await client.drive.listVersions({ entryId })).versions) {
    const url = `${client.origin}/api/v1/files/${entryId}/content?version=${version.versionId}`;
    versions.push({
      ...version,
      content: await hashOf(await fetch(url, { headers: { Authorization: `Bearer ${client.token}` } })),
    });
  }
  const shares = isShared === true ? (await client.share.listShares({ entryId })).shares : [];
  const links = hasLink === true ? (await client.links.listLinks({ entryId })).links : [];
  return {
    sha256: versions.find(({ isCurrent }) => isCurrent)?.content ?? "",
    entryId,
    modifiedAtMs,
    locks,
    versions,
    shares,
    links: links.map(({ linkId, address, state }) => ({ linkId, state, token: address.split("/").at(-1) })),
  };
}

async function readBucket(people: People, { s3Key }: Credentials): Promise<Inventory[string]> {
  const client = s3ClientOf(people, s3Key);
  const { Versions = [], DeleteMarkers } = await client.send(new ListObjectVersionsCommand({ Bucket: lockedBucket }));
  const objects = [];
  for (const { Key, VersionId } of Versions) {
    const object = await client.send(new GetObjectCommand({ Bucket: lockedBucket, Key, VersionId }));
    const { ETag, Metadata, ObjectLockMode, ObjectLockRetainUntilDate, ObjectLockLegalHoldStatus } = object;
    const content = hash("sha256", (await object.Body?.transformToByteArray()) ?? "");
    objects.push({
      Key,
      VersionId,
      ETag,
      Metadata,
      ObjectLockMode,
      ObjectLockRetainUntilDate,
      ObjectLockLegalHoldStatus,
      content,
    });
  }
  client.destroy();
  return { objects, DeleteMarkers };
}

async function hashOf(response: Response): Promise<string> {
  expect(response.status, response.url).toBe(200);
  return hash("sha256", new Uint8Array(await response.arrayBuffer()));
}

/** Returns the SHA-256 of each file in an inventory. */
export function contentsOf(inventory: Inventory): Record<string, string> {
  return Object.fromEntries(
    Object.entries(inventory).flatMap(([name, { sha256 }]) => (sha256 === undefined ? [] : [[name, sha256]])),
  );
}

/** Returns the SHA-256 of each file in a local folder. */
export async function contentsIn(folder: string): Promise<Record<string, string>> {
  const contents: Record<string, string> = {};
  for (const { file } of await listFiles(folder))
    contents[path.relative(folder, file)] = hash("sha256", await readFile(file));
  return contents;
}

/**
 * Finds the stored items that no folder of a vault leads to. The server and the sync clients have no keys, so their
 * merges and rewinds can cut a folder off, or restore its contents under a name with a number.
 */
import { ignoringInstancesOf } from "@holdfast/base";
import { EntryKind, type Entry } from "@holdfast/proto/model/v1/model";
import { decryptChunks, headerBytes, readHeader, rootFolderId, structureNames, VaultError } from "@holdfast/vault";
import { t } from "../../../lib/i18n.ts";
import { contentNameLength, mergeContent, VaultChanges, withFreeName } from "./vault-changes.ts";
import type { VaultStore } from "./vault-store.ts";
import type { Vault } from "./vault.ts";

/** An encrypted folder id is much shorter than this, so a larger file is not downloaded. */
const idBytesMax = 1024n;
/** The length of the name of a group, which is a folder in `d` that has content folders. */
const groupNameLength = 2;

/**
 * Returns lost files to their folders, and adds each lost folder to the top of the vault. Returns the number of folders
 * that it has repaired. Nothing is deleted.
 */
export function recoverLostItems(vault: Vault, store: VaultStore): Promise<number> {
  return vault.inTurn(async () => {
    const copies = (await listContents(vault, store)).filter(
      ({ content, group }) => content.name.length > contentNameLength || group.name.length > groupNameLength,
    );
    for (const { content, group } of copies) {
      const proper = await store.createFolder({ parentId: group.parentId, name: group.name.slice(0, groupNameLength) });
      await mergeContent(store, content, proper.entryId);
    }
    const reached = (await vault.foldersBelow(rootFolderId)).contents;
    const reachedIds = new Set([...reached.values()].map(({ entryId }) => entryId));
    const lost = [];
    for (const { content } of await listContents(vault, store)) {
      const folderId = reachedIds.has(content.entryId) ? undefined : await idOfUsed(vault, store, content);
      if (folderId !== undefined) lost.push({ folderId, ...(await vault.foldersBelow(folderId)) });
    }
    const changes = new VaultChanges(vault, store);
    let count = copies.length;
    // A folder brings back those below it, so the largest trees come first.
    for (const { folderId, contents, items } of lost.sort((one, other) => other.contents.size - one.contents.size)) {
      if (reached.has(folderId) || !contents.has(folderId)) continue;
      // If folders contain each other, moving one of them out restores its name too.
      const inCycle = items.get(folderId);
      if (inCycle !== undefined) vault.items.set(inCycle.key, inCycle);
      await withFreeName(inCycle?.name ?? t("Recovered folder"), true, (name) =>
        inCycle ? changes.move(inCycle.key, vault.topKey, name) : changes.addFolder(vault.topKey, name, folderId),
      );
      for (const [id, content] of contents) reached.set(id, content);
      count++;
    }
    return count;
  });
}

/** Returns the stored folders two levels below `d`, each of which has the children of one folder. */
async function listContents({ topKey }: Vault, store: VaultStore) {
  const foldersIn = async (parent: Pick<Entry, "entryId" | "treeRevision">) =>
    (await store.list(parent)).filter(({ kind }) => kind === EntryKind.FOLDER);
  const data = (await foldersIn({ entryId: topKey })).find(({ name }) => name === "d");
  const contents: { readonly content: Entry; readonly group: Entry }[] = [];
  for (const group of data ? await foldersIn(data) : [])
    contents.push(...(await foldersIn(group)).map((content) => ({ content, group })));
  return contents.filter(({ content, group }) => /^[A-Z2-7]{2}/.test(group.name) && /^[A-Z2-7]{30}/.test(content.name));
}

/** Reads the id of a content folder from its backup. Returns undefined if the folder is empty or has no intact backup. */
async function idOfUsed({ keys }: Vault, store: VaultStore, content: Entry): Promise<string | undefined> {
  const children = await store.list(content);
  const backup = children.find(({ name }) => name === structureNames.folderIdBackup);
  if (backup?.kind !== EntryKind.FILE || backup.sizeBytes > idBytesMax || children.length === 1) return undefined;
  const stored = await store.read(backup);
  const decrypt = async () => decryptChunks(await readHeader(keys, stored), 0, stored.slice(headerBytes));
  const bytes = await decrypt().catch(ignoringInstancesOf(VaultError));
  return bytes && new TextDecoder().decode(bytes);
}

/**
 * Answers the calls of `drive` about the items in a vault, as the server does for other items. The list, the folder
 * tree, the dialogs and their undo therefore work in a vault without knowing it. All other methods are refused.
 */
import { handledElsewhere, HoldfastError, must } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import { EntryKind, type Entry } from "@holdfast/proto/model/v1/model";
import { plainSizeOf } from "@holdfast/vault";
import { t } from "../../../lib/i18n.ts";
import { storedDrive, type DriveCall } from "../../../lib/rpc.ts";
import { delay, nowMs } from "../../../lib/time.ts";
import { storeEntries, vaultIds } from "../drive-store.ts";
import { compareEntries, entryFromWire, isVaultMark, type DriveEntry } from "../model/entry.ts";
import { resolvePath } from "../preview/relative-path.ts";
import { gatewayStore, newAction } from "./gateway-store.ts";
import { keyOf, needsServerText, requireVault, useVaults, vaultOf } from "./unlocked-vaults.ts";
import { VaultChanges, withFreeName, type TrashedItem } from "./vault-changes.ts";
import type { Vault, VaultItem } from "./vault.ts";

/** The fields of all requests that are answered here. Each method uses only its own. */
interface Request {
  readonly entryId: bigint;
  readonly folderId: bigint;
  readonly offset?: number;
  readonly limit?: number;
  readonly parentId: bigint;
  readonly name: string;
  readonly keepExisting?: boolean;
  readonly targetParentId: bigint;
  readonly targetName: string;
  readonly conflict: ConflictPolicy;
}

type Answer = (request: Request, changesOf: (vault: Vault) => VaultChanges) => Promise<unknown>;

/** Like the server, the page treats changes of one kind as one action until there is a pause of this length. */
const actionPauseMs = 2000;
/** A deletion is reported after this time, even if its contents are still on their way to the trash. */
const contentsWaitMs = 2000;
let lastAction = { method: "", atMs: 0, headers: newAction() };
/** The end of the last call about each item that has a running call. */
const lastCalls = new Map<bigint, Promise<void>>();
/** The items that the user can restore with Undo, by their keys. */
const trashed = new WeakMap<Vault, Map<bigint, TrashedItem>>();

const answers: Partial<Record<Parameters<DriveCall>[0], Answer>> = {
  listFolder,
  async getEntry({ entryId }) {
    const vault = requireVault(entryId);
    const path = [...(await pathToTop(vault)).entries, ...entriesDownTo(vault, keyOf(entryId))];
    return { entry: path.at(-1), ancestors: path.slice(0, -1) };
  },
  async createFolder({ parentId, name, keepExisting = false }, changesOf) {
    const vault = requireVault(parentId);
    return { entry: entryOf(vault, await changesOf(vault).createFolder(keyOf(parentId), name, keepExisting)) };
  },
  async moveEntry({ entryId, targetParentId, targetName, conflict }, changesOf) {
    const vault = requireVault(entryId);
    const item = vault.item(keyOf(entryId));
    if (targetParentId !== 0n && vaultOf(targetParentId) !== vault)
      throw new HoldfastError(
        "precondition",
        t("Items can’t be moved out of an encrypted folder. Download them and upload them to the other folder."),
      );
    const move = (name: string) => changesOf(vault).move(item.key, keyOf(targetParentId) || item.parentKey, name);
    const name = targetName || item.name;
    const keepsBoth = conflict === ConflictPolicy.KEEP_BOTH;
    return { entry: entryOf(vault, await (keepsBoth ? withFreeName(name, item.kind === "folder", move) : move(name))) };
  },
  async trashEntry({ entryId }, changesOf) {
    const vault = requireVault(entryId);
    const item = await changesOf(vault).trash(keyOf(entryId));
    trashed.set(vault, (trashed.get(vault) ?? new Map<bigint, TrashedItem>()).set(keyOf(entryId), item));
    await Promise.race([item.contents, delay(contentsWaitMs)]);
    return {};
  },
  async restoreEntry({ entryId }, changesOf) {
    const vault = requireVault(entryId);
    const item = must(trashed.get(vault)?.get(keyOf(entryId)), "only an undo restores an item of a vault");
    return { entry: entryOf(vault, await changesOf(vault).restore(item)) };
  },
  async listVersions(request) {
    const item = requireVault(request.entryId).item(keyOf(request.entryId));
    const { versions } = await storedDrive.listVersions({ entryId: item.key });
    return { versions: versions.map((version) => ({ ...version, sizeBytes: sizeOf(item, version.sizeBytes) })) };
  },
  restoreVersion: (request) => storedDrive.restoreVersion({ ...request, entryId: keyOf(request.entryId) }),
  purgeVersion: (request) => storedDrive.purgeVersion({ ...request, entryId: keyOf(request.entryId) }),
  // The name of a version would be stored without encryption.
  keepVersion: (request) =>
    request.name ? refuse() : storedDrive.keepVersion({ ...request, entryId: keyOf(request.entryId) }),
};

/** Answers a call about an item in a vault. Errors: precondition, and those of the method. */
export const answerCall: DriveCall = (method, request, options) => {
  const changesOf = (vault: Vault) => {
    const goesOn = method === lastAction.method && nowMs() - lastAction.atMs < actionPauseMs;
    lastAction = { method, atMs: nowMs(), headers: goesOn ? lastAction.headers : newAction() };
    return new VaultChanges(vault, gatewayStore((options?.headers as Record<string, string>) ?? lastAction.headers));
  };
  const answer = () => (answers[method] ?? refuse)(request as Request, changesOf);
  const { entryId } = request as Partial<Request>;
  if (entryId === undefined) return answer();
  // A change takes several requests, and the next change of the same item must start from its result.
  const answering = (lastCalls.get(entryId) ?? Promise.resolve()).then(answer);
  const ended = answering.then(() => undefined, handledElsewhere);
  lastCalls.set(entryId, ended);
  void ended.then(() => lastCalls.get(entryId) === ended && lastCalls.delete(entryId));
  return answering;
};

/** Looks up a path relative to a file, within its vault. The server must not see the path. */
export async function findBeside(fileId: number, relativePath: string): Promise<DriveEntry | undefined> {
  const vault = requireVault(fileId);
  const folderNames = vault
    .pathOf(keyOf(fileId))
    .slice(0, -1)
    .map(({ name }) => name);
  let found: VaultItem | undefined;
  for (const name of resolvePath(folderNames, relativePath)?.split("/").slice(1) ?? []) {
    found = await vault.find(found?.key ?? vault.topKey, name.normalize("NFC"));
    if (found === undefined) break;
  }
  return found && entryFromWire(entryOf(vault, found));
}

function refuse(): Promise<never> {
  return Promise.reject(new HoldfastError("precondition", needsServerText));
}

async function listFolder({ folderId, offset = 0, limit = Infinity }: Request): Promise<unknown> {
  const vault = vaultOf(folderId);
  const key = keyOf(folderId);
  if (vault === undefined) return listLocked(key, { offset, limit });
  // The list already shows the result of a running change, and must not go back to the state before it.
  await Promise.all(lastCalls.values());
  const top = await pathToTop(vault);
  const rows = (await vault.list(key)).map((item) => ({ item, ...orderOf(item) })).sort(compareEntries);
  const path = [...top.entries, ...entriesDownTo(vault, key)];
  const entries = rows.slice(offset, offset + limit).map(({ item }) => entryOf(vault, item));
  return { entries, totalCount: rows.length, index: top.index, folder: path.at(-1), ancestors: path.slice(0, -1) };
}

/** A locked vault appears empty, unless the user has asked for its stored files or it is no longer a vault. */
async function listLocked(folderId: bigint, page: { offset: number; limit: number }): Promise<unknown> {
  const id = Number(folderId);
  if (!vaultIds.has(id)) requireVault(-id);
  const stored = await storedDrive.listFolder({ folderId, ...page });
  if (stored.entries.length === stored.totalCount && !stored.entries.some(isVaultMark)) vaultIds.delete(id);
  if (!vaultIds.has(id) || useVaults.getState().storedIds.includes(id)) return stored;
  return { ...stored, entries: [], totalCount: 0 };
}

/** Returns the entries from the user's root folder down to the vault, and the log index at which they were read. */
async function pathToTop({ topKey }: Vault): Promise<{ readonly entries: Entry[]; readonly index: bigint }> {
  const { ancestors, folder, entries, index } = await storedDrive.listFolder({ folderId: topKey });
  // The change feed adds a row for an entry that it does not know, which would show the key file when it changes.
  storeEntries(entries.map(entryFromWire));
  return { entries: [...ancestors, must(folder, "a listing has its folder")], index };
}

function entriesDownTo(vault: Vault, key: bigint): Entry[] {
  return vault.pathOf(key).map((item) => entryOf(vault, item));
}

function orderOf({ key, name, kind, body }: VaultItem) {
  const isFolder = kind === "folder" || body.kind === EntryKind.FOLDER;
  return { id: -Number(key), name, kind: isFolder ? ("folder" as const) : ("file" as const) };
}

/** A file whose stored size is impossible keeps that size, so that it does not pass for an empty file. */
function sizeOf({ kind }: VaultItem, storedBytes: bigint): bigint {
  return kind === "file" ? BigInt(plainSizeOf(Number(storedBytes)) ?? storedBytes) : storedBytes;
}

/** Describes an item as the server would describe a plain one. The sizes of folders are unknown. */
function entryOf({ topKey }: Vault, item: VaultItem): Entry {
  const { key, parentKey, name, body, wrapper = body } = item;
  const { treeFolderCount: _unknown, openThreadCount: _none, ...stored } = body;
  return {
    ...stored,
    entryId: -key,
    parentId: parentKey === topKey ? topKey : -parentKey,
    name,
    kind: orderOf(item).kind === "folder" ? EntryKind.FOLDER : EntryKind.FILE,
    sizeBytes: sizeOf(item, body.sizeBytes),
    treeBytes: 0n,
    sha256: new Uint8Array(),
    revision: body.revision > wrapper.revision ? body.revision : wrapper.revision,
  };
}

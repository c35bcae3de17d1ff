/**
 * Changes the items of a vault. A change can take several requests. They are ordered so that every item exists exactly
 * once after each of them, and a change that fails removes what it has prepared.
 */
import {
  checkName,
  HoldfastError,
  ignoreHoldfastError,
  ignoringKinds,
  isHoldfastError,
  labelledName,
  modifiedTimeOf,
  must,
} from "@holdfast/base";
import { EntryKind, type Entry } from "@holdfast/proto/model/v1/model";
import {
  contentFolderPath,
  createHeader,
  encryptChunks,
  encryptName,
  rootFolderId,
  structureNames,
  type Bytes,
  type EncryptedName,
  type MasterKeys,
} from "@holdfast/vault";
import { t } from "../../../lib/i18n.ts";
import { randomBytes, randomUuid } from "../../../lib/random.ts";
import type { StoredPlace, VaultStore } from "./vault-store.ts";
import { bodiesAmong, type Vault, type VaultItem } from "./vault.ts";

/** An item in the trash, with what is needed to restore it. */
export interface TrashedItem {
  readonly item: VaultItem;
  /** The item's wrapper, or else its body. */
  readonly entry: Entry;
  /** The content folders that follow the item to the trash. They do so in the background, and this never rejects. */
  readonly contents: Promise<readonly Entry[]>;
}

/** The length of the name of a content folder. */
export const contentNameLength = 30;
const bodyNames = { file: structureNames.contents, folder: structureNames.folderId, link: structureNames.linkTarget };
const numberMax = 1000;
const encoder = new TextEncoder();

/** Encrypts a whole file with a new key. */
export async function encryptFile(keys: MasterKeys, plain: Bytes): Promise<Bytes> {
  const file = await createHeader(keys, randomBytes);
  const chunks = await encryptChunks(file, 0, plain, randomBytes);
  return new Uint8Array(await new Blob([file.header, chunks]).arrayBuffer());
}

/** Creates the stored folder for the children of a folder, and returns its entry id. */
export async function createContent(store: VaultStore, topKey: bigint, keys: MasterKeys, folderId: string) {
  let parentId = topKey;
  for (const name of contentFolderPath(keys, folderId))
    parentId = (await store.createFolder({ parentId, name })).entryId;
  try {
    const backup = await encryptFile(keys, encoder.encode(folderId));
    await store.write({ parentId, name: structureNames.folderIdBackup }, backup);
  } catch (thrown) {
    await store.trash(parentId).catch(ignoreHoldfastError);
    throw thrown;
  }
  return parentId;
}

/** Empties a content folder that has got a number, or whose parent has, into the proper folder in `parentId`. */
export async function mergeContent(store: VaultStore, copy: Entry, parentId = copy.parentId): Promise<void> {
  const target = await store.createFolder({ parentId, name: copy.name.slice(0, contentNameLength) });
  const present = new Map((await store.list({ entryId: target.entryId })).map((child) => [child.name, child]));
  const folderIdIn = async (wrapper: Entry) => {
    const children = wrapper.kind === EntryKind.FOLDER ? await store.list(wrapper) : [];
    const file = children.find(({ name }) => name === structureNames.folderId);
    return file && new TextDecoder().decode(await store.read(file));
  };
  for (const child of await store.list({ entryId: copy.entryId })) {
    const namesake = present.get(child.name);
    const folderId = namesake && (await folderIdIn(namesake));
    if (namesake && child.name === structureNames.folderIdBackup) continue;
    if (folderId !== undefined && folderId === (await folderIdIn(child))) continue;
    await withFreeName(child.name, false, (name) => store.move(child.entryId, { parentId: target.entryId, name }));
  }
  await store.trash(copy.entryId);
}

/** Runs `attempt` with a name, and with a numbered one for as long as it fails with `nameTaken`. */
export async function withFreeName<Result>(
  wanted: string,
  isFolder: boolean,
  attempt: (name: string) => Promise<Result>,
): Promise<Result> {
  for (let number = 1; ; number++) {
    try {
      return await attempt(number === 1 ? wanted : labelledName(wanted, number, { isFolder }));
    } catch (thrown) {
      if (!isHoldfastError(thrown, "nameTaken") || number === numberMax) throw thrown;
    }
  }
}

/** The changes of one action in a vault. */
export class VaultChanges {
  readonly #vault: Vault;
  readonly #store: VaultStore;

  constructor(vault: Vault, store: VaultStore) {
    this.#vault = vault;
    this.#store = store;
  }

  /** Prepares the place of a new file, where `write` must store it without replacing anything. Errors: nameTaken. */
  async addFile<Result>(parentKey: bigint, name: string, write: (place: StoredPlace) => Promise<Result>) {
    requireValidName(name);
    return (await this.#place(parentKey, name, "file", write)).result;
  }

  /** Creates a folder. With `keepsExisting`, a folder that has the name is returned. Errors: nameTaken. */
  async createFolder(parentKey: bigint, name: string, keepsExisting: boolean): Promise<VaultItem> {
    const vault = this.#vault;
    requireValidName(name);
    const isListed = (await vault.lastListed(parentKey)).some((item) => item.name === name);
    const existing = isListed ? await vault.find(parentKey, name) : undefined;
    const adopt = (item: VaultItem | undefined) => {
      if (item?.kind === "folder" && keepsExisting) return item;
      throw nameTaken(name);
    };
    if (existing !== undefined) return adopt(existing);
    const folderId = randomUuid();
    const contentId = await createContent(this.#store, vault.topKey, vault.keys, folderId);
    vault.contentIds.set(folderId, contentId);
    try {
      return await this.addFolder(parentKey, name, folderId);
    } catch (thrown) {
      // A request can succeed although its answer is lost, so only a new listing shows whether the id is in use.
      const found = await vault.find(parentKey, name);
      if (found?.kind === "folder" && (await vault.folderIdOf(found.key)) === folderId) return found;
      await this.#store.trash(contentId).catch(ignoreHoldfastError);
      if (isHoldfastError(thrown, "nameTaken")) return adopt(found);
      throw thrown;
    }
  }

  /** Adds the item that leads to an existing content folder. Errors: nameTaken. */
  async addFolder(parentKey: bigint, name: string, folderId: string): Promise<VaultItem> {
    const write = async (place: StoredPlace) => {
      await this.#store.write(place, encoder.encode(folderId));
      return (await this.#store.list({ entryId: place.parentId })).find((child) => child.name === place.name);
    };
    const { result, wrapper } = await this.#place(parentKey, name, "folder", write);
    const body = must(result, "the folder's id has just been stored");
    return this.#remember({ key: body.entryId, parentKey, name, kind: "folder", body, wrapper });
  }

  /** Renames an item, moves it, or both. Errors: nameTaken, wouldCycle, precondition. */
  async move(key: bigint, parentKey: bigint, name: string): Promise<VaultItem> {
    const item = this.#vault.item(key);
    // Other apps allow longer names, which an item may keep.
    if (name !== item.name) requireValidName(name);
    if (item.kind !== "folder" || parentKey === item.parentKey) return this.#put(item, parentKey, name);
    await this.#requireOutside(key, parentKey);
    const moved = await this.#put(item, parentKey, name);
    try {
      // Somebody else may have moved the destination into this folder at the same time.
      await this.#requireOutside(key, parentKey);
    } catch (thrown) {
      if (!isHoldfastError(thrown, "notFound", "wouldCycle", "precondition")) return moved;
      await withFreeName(item.name, true, (former) => this.#put(moved, item.parentKey, former));
      throw thrown;
    }
    return moved;
  }

  /**
   * Moves an item to the trash. For a folder, the contents that nothing else leads to follow. If that fails, they only
   * use space, so the item stays deleted.
   */
  async trash(key: bigint): Promise<TrashedItem> {
    const vault = this.#vault;
    const item = vault.item(key);
    const { body, wrapper } = item;
    const folderId =
      item.kind === "folder" ? await vault.folderIdOf(key).catch(ignoringKinds("precondition")) : undefined;
    const isAlone = wrapper && (await this.#bodiesIn(wrapper)).every(({ entryId }) => entryId === key);
    const entry = isAlone === true ? wrapper : body;
    await this.#store.trash(entry.entryId);
    if (isAlone === false) await this.#tidy(must(wrapper, "the item shares its wrapper"));
    const contents = folderId === undefined ? Promise.resolve([]) : vault.inTurn(() => this.#trashContents(folderId));
    return { item, entry, contents };
  }

  /** Undoes `trash`. The item gets a number if its name is in use. */
  restore({ item, entry, contents }: TrashedItem): Promise<VaultItem> {
    const vault = this.#vault;
    return vault.inTurn(async () => {
      await vault.requireContent(await vault.folderIdOf(item.parentKey));
      for (const { entryId, name } of await contents) {
        const content = await this.#store.restore(entryId).catch(ignoringKinds("notFound"));
        // A sync client has created the folder again, for a file that was added to it on a computer.
        if (content !== undefined && content.name !== name) await mergeContent(this.#store, content);
      }
      const namesake = item.kind === "folder" ? await vault.find(item.parentKey, item.name) : undefined;
      if (namesake?.kind === "folder" && (await vault.folderIdOf(namesake.key)) === (await vault.folderIdOf(item.key)))
        return namesake;
      const restored = await this.#store.restore(entry.entryId);
      const back = this.#remember({ ...item, [entry === item.body ? "body" : "wrapper"]: restored });
      if (restored.name === entry.name || item.kind === "stray" || item.kind === "damaged") return back;
      // The server has added a number to the encrypted name, which other apps would take for a conflict.
      return withFreeName(item.name, item.kind === "folder", (name) => this.move(item.key, item.parentKey, name));
    });
  }

  /**
   * Stores an encrypted copy of a stray file, and then deletes the original permanently. Returns false if the original
   * could only be moved to its owner's trash.
   */
  async encryptStray(key: bigint): Promise<boolean> {
    const { kind, parentKey, name: wanted, body } = this.#vault.item(key);
    if (kind !== "stray" || body.kind !== EntryKind.FILE) return true;
    const stored = await encryptFile(this.#vault.keys, await this.#store.read(body));
    const write = (place: StoredPlace) => this.#store.write(place, stored, { modifiedAtMs: modifiedTimeOf(body) });
    await withFreeName(wanted, false, (name) => this.addFile(parentKey, name, write));
    return (await this.#store.purge(body).then(() => true, ignoringKinds("denied"))) ?? false;
  }

  /** Gives an existing item another place. */
  async #put(item: VaultItem, parentKey: bigint, name: string): Promise<VaultItem> {
    const { key, kind, body, wrapper } = item;
    if (kind === "stray" || kind === "damaged")
      throw new HoldfastError("precondition", t("Only encrypted items can be renamed or moved here."));
    const { contentId, encrypted } = await this.#encrypt(parentKey, name);
    const isOneStep = wrapper?.name.endsWith(".c9r") === true && encrypted.fullName === undefined && kind !== "file";
    if (isOneStep && body.name === bodyNames[kind] && (await this.#bodiesIn(wrapper)).length === 1) {
      const place = { parentId: contentId, name: encrypted.storedName };
      const moved = await this.#claim(place, name, () => this.#store.move(wrapper.entryId, place));
      return this.#remember({ ...item, parentKey, name, wrapper: moved });
    }
    try {
      const placed = await this.#place(parentKey, name, kind, (place) => this.#store.move(key, place));
      return this.#remember({ ...item, parentKey, name, body: placed.result, wrapper: placed.wrapper });
    } finally {
      if (wrapper !== undefined) await this.#tidy(wrapper);
    }
  }

  /** Runs `put`, which fills a place. A wrapper without an item is invisible, so it must not keep that place. */
  async #claim<Result>(place: StoredPlace, name: string, put: () => Promise<Result>): Promise<Result> {
    try {
      return await put();
    } catch (thrown) {
      const children = isHoldfastError(thrown, "nameTaken") ? await this.#store.list({ entryId: place.parentId }) : [];
      const holder = children.find((child) => child.name === place.name);
      if (holder?.kind !== EntryKind.FOLDER || holder.childCount > 0) return rethrowFor(name)(thrown);
      await this.#store.trash(holder.entryId);
      return put().catch(rethrowFor(name));
    }
  }

  #remember(item: VaultItem): VaultItem {
    this.#vault.items.set(item.key, item);
    return item;
  }

  async #encrypt(parentKey: bigint, name: string): Promise<{ contentId: bigint; encrypted: EncryptedName }> {
    const { folderId, contentId } = await this.#vault.open(parentKey);
    return { contentId, encrypted: encryptName(this.#vault.keys, folderId, name) };
  }

  /** Creates the wrapper that a name needs, if any, and lets `put` store the body. That last step makes the item appear. */
  async #place<Result>(
    parentKey: bigint,
    name: string,
    kind: keyof typeof bodyNames,
    put: (place: StoredPlace) => Promise<Result>,
  ): Promise<{ readonly result: Result; readonly wrapper?: Entry }> {
    const { contentId, encrypted } = await this.#encrypt(parentKey, name);
    const place = { parentId: contentId, name: encrypted.storedName };
    if (kind === "file" && encrypted.fullName === undefined)
      return { result: await this.#claim(place, name, () => put(place)) };
    const wrapper = await this.#store.createFolder(place).catch(rethrowFor(name));
    const parentId = wrapper.entryId;
    if (wrapper.childCount > 0 && (await this.#bodiesIn(wrapper)).length > 0) throw nameTaken(name);
    try {
      if (encrypted.fullName !== undefined)
        await this.#store
          .write({ parentId, name: structureNames.fullName }, encoder.encode(encrypted.fullName))
          .catch(ignoringKinds("nameTaken"));
      return { result: await put({ parentId, name: bodyNames[kind] }), wrapper };
    } catch (thrown) {
      await this.#tidy(wrapper);
      return rethrowFor(name)(thrown);
    }
  }

  async #bodiesIn({ entryId }: Entry): Promise<Entry[]> {
    return bodiesAmong(await this.#store.list({ entryId }));
  }

  /** Removes a wrapper that has no item, or gives its only item the regular name. A failure hides or loses nothing. */
  async #tidy(wrapper: Entry): Promise<void> {
    const tidy = async () => {
      const [body, ...others] = await this.#bodiesIn(wrapper);
      if (body === undefined) return this.#store.trash(wrapper.entryId);
      const name = body.name.replace(/^(contents|dir|symlink).*/s, "$1.c9r");
      if (others.length === 0 && name !== body.name)
        await this.#store.move(body.entryId, { parentId: wrapper.entryId, name });
    };
    await tidy().catch(ignoreHoldfastError);
  }

  /** The server cannot see that a folder is moved into itself, so the destination's path is listed again. */
  async #requireOutside(key: bigint, parentKey: bigint): Promise<void> {
    for (const folder of this.#vault.pathOf(parentKey)) {
      if (folder.key === key) throw new HoldfastError("wouldCycle", t("A folder cannot be moved into itself"));
      if (!(await this.#vault.list(folder.parentKey)).some((item) => item.key === folder.key))
        throw new HoldfastError("notFound", t("It may have been moved or deleted."));
    }
  }

  /** After a conflict, another folder can lead to the same contents, so the whole vault is read first. */
  async #trashContents(folderId: string): Promise<Entry[]> {
    const begun: Entry[] = [];
    const trash = async () => {
      const { contents } = await this.#vault.foldersBelow(folderId);
      const reached = (await this.#vault.foldersBelow(rootFolderId)).contents;
      for (const [id, content] of contents) {
        if (reached.has(id)) continue;
        begun.push(content);
        await this.#store.trash(content.entryId);
      }
    };
    await trash().catch(ignoreHoldfastError);
    return begun;
  }
}

/** The server cannot check an encrypted name, so its rules are applied here. */
function requireValidName(name: string): void {
  if (checkName(name) !== undefined) throw new HoldfastError("invalidArgument", t("This name is not allowed."));
}

function nameTaken(name: string): HoldfastError {
  return new HoldfastError("nameTaken", t("An item named “{name}” already exists in this folder.", { name }));
}

/** Replaces the server's message about a name that is in use, which quotes the encrypted name. */
function rethrowFor(name: string): (thrown: unknown) => never {
  return (thrown) => {
    throw isHoldfastError(thrown, "nameTaken") ? nameTaken(name) : thrown;
  };
}

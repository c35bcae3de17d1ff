/** Reads the folders of an unlocked vault. Source: https://docs.cryptomator.org/security/vault/. */
import { handledElsewhere, HoldfastError, ignoringKinds } from "@holdfast/base";
import { EntryKind, type Entry } from "@holdfast/proto/model/v1/model";
import {
  contentFolderPath,
  decryptName,
  rootFolderId,
  structureNames,
  type DecryptedName,
  type MasterKeys,
  type VaultConfig,
} from "@holdfast/vault";
import { t } from "../../../lib/i18n.ts";
import { stemLength } from "../../../lib/stem-length.ts";
import type { VaultStore } from "./vault-store.ts";

/** A file or folder in a vault. */
export interface VaultItem {
  /** The entry id of `body`, which stays the same when the item is renamed or moved. */
  readonly key: bigint;
  /** The key of the item's folder. The key of the top folder is the entry id of the vault. */
  readonly parentKey: bigint;
  readonly name: string;
  /** Somebody has added a `stray` item without encryption. The name of a `damaged` item cannot be decrypted. */
  readonly kind: "file" | "folder" | "link" | "stray" | "damaged";
  /** The stored file with the item's contents, with a folder's id or with a link's target. */
  readonly body: Entry;
  /** The stored folder that gives `body` its name. Only a file with a short name has none. */
  readonly wrapper?: Entry | undefined;
}

/** The folders at and below one folder, by their ids. */
export interface FolderTree {
  /** The stored folder that has the children of each folder. */
  readonly contents: Map<string, Entry>;
  /** The item that leads to each folder. Its `parentKey` is 0. The top folder has one only if it contains itself. */
  readonly items: Map<string, VaultItem>;
}

/** The files that Cryptomator and Holdfast keep beside the encrypted contents. */
const ownNames = /^(d|c|IMPORTANT\.rtf|(vault|masterkey)\b.*\.cryptomator\b.*)$/;
/** Matches the file that makes a stored folder an item, and the text that marks a conflicted copy of that file. */
const bodyName = /^(contents|dir|symlink)(.*)\.c9r$/s;
const kindsOfBodies = { contents: "file", dir: "folder", symlink: "link" } as const;
/** The length of a SHA-1 hash in Base64, with which a shortened name begins. */
const shortenedLength = 28;
/** Names and folder ids are much shorter than this, so a larger file is not downloaded. */
const textBytesMax = 10_240n;
const requestsMax = 6;

/** Returns the children of a wrapper that are items. There are several after a conflict, and none while it is written. */
export function bodiesAmong(children: readonly Entry[]): Entry[] {
  return children.filter((child) => child.kind === EntryKind.FILE && bodyName.test(child.name));
}

/** An unlocked vault. It remembers the items that it has listed, so that they can be addressed by their keys. */
export class Vault {
  readonly topKey: bigint;
  readonly keys: MasterKeys & VaultConfig;
  readonly items = new Map<bigint, VaultItem>();
  /** The entry ids of content folders, by folder id. */
  readonly contentIds = new Map<string, bigint>();
  readonly #store: VaultStore;
  readonly #listings = new Map<bigint, readonly VaultItem[]>();
  readonly #texts = new Map<string, string>();
  readonly #names = new Map<string, DecryptedName | undefined>();
  #lastTurn: Promise<unknown> = Promise.resolve();

  constructor(store: VaultStore, topKey: bigint, keys: MasterKeys & VaultConfig) {
    this.#store = store;
    this.topKey = topKey;
    this.keys = keys;
  }

  /** Returns an item that has been listed. Errors: notFound. */
  item(key: bigint): VaultItem {
    const item = this.items.get(key);
    if (item === undefined) throw new HoldfastError("notFound", t("It may have been moved or deleted."));
    return item;
  }

  /** Returns the items from below the top folder down to an item, including that item. */
  pathOf(key: bigint): VaultItem[] {
    const path: VaultItem[] = [];
    for (let at = key; at !== this.topKey; at = this.item(at).parentKey) {
      // Folders that were listed at different times can form a cycle.
      if (path.length > this.items.size) throw new HoldfastError("notFound", t("It may have been moved or deleted."));
      path.unshift(this.item(at));
    }
    return path;
  }

  /** Returns the id with which the names in a folder are encrypted, without checking that it can be opened. */
  async folderIdOf(key: bigint): Promise<string> {
    return key === this.topKey ? rootFolderId : this.#textOf(this.item(key).body);
  }

  /** Returns a folder's id and the entry id of its content folder. Errors: precondition (it cannot be opened). */
  async open(key: bigint): Promise<{ readonly folderId: string; readonly contentId: bigint }> {
    const folderId = await this.#followedIdOf(key);
    return { folderId, contentId: this.contentIds.get(folderId) ?? (await this.requireContent(folderId)).entryId };
  }

  /** Looks up the stored folder that contains the children of a folder. */
  async findContent(folderId: string, top?: readonly Entry[]): Promise<Entry | undefined> {
    let found: Entry | undefined;
    for (const name of contentFolderPath(this.keys, folderId)) {
      const children = found ? await this.#store.list(found) : (top ?? (await this.#listTop()));
      found = children.find((child) => child.name === name && child.kind === EntryKind.FOLDER);
      if (found === undefined) break;
    }
    if (found === undefined) this.contentIds.delete(folderId);
    else this.contentIds.set(folderId, found.entryId);
    return found;
  }

  /** Like `findContent`. Errors: precondition. */
  async requireContent(folderId: string, top?: readonly Entry[]): Promise<Entry> {
    const content = await this.findContent(folderId, top);
    if (content !== undefined) return content;
    throw new HoldfastError(
      "precondition",
      t("The contents of this folder are missing. They may be in the trash, or may not have been synced yet."),
    );
  }

  /** Lists a folder as it is now, in no particular order. Errors: those of `open`. */
  async list(key: bigint): Promise<readonly VaultItem[]> {
    const folderId = await this.#followedIdOf(key);
    const top = await this.#listTop();
    const content = await this.requireContent(folderId, top);
    const strays = key === this.topKey ? top.filter(({ name }) => !ownNames.test(name)) : [];
    const children = await this.#store.list(content);
    const items = strays.map((body) => unreadableItem(key, body, "stray"));
    for (const file of children) if (file.kind === EntryKind.FILE) items.push(...this.#readFile(key, folderId, file));
    items.push(...(await this.#readWrappers(key, folderId, children)));
    for (const item of items) this.items.set(item.key, item);
    this.#listings.set(key, items);
    return items;
  }

  /** Follows the ids of folders from one folder downwards, which need not be reachable from the top any more. */
  async foldersBelow(topId: string): Promise<FolderTree> {
    const top = await this.#listTop();
    const tree: FolderTree = { contents: new Map(), items: new Map() };
    const ids = [topId];
    const follow = async (item: VaultItem) => {
      const id = await this.#textOf(item.body).catch(ignoringKinds("precondition"));
      if (id === undefined || tree.items.has(id)) return;
      tree.items.set(id, item);
      if (id !== topId) ids.push(id);
    };
    await mapInGroups(ids, async (folderId) => {
      const content = await this.findContent(folderId, top);
      if (content === undefined) return;
      tree.contents.set(folderId, content);
      const items = await this.#readWrappers(0n, folderId, await this.#store.list(content));
      await mapInGroups(
        items.filter(({ kind }) => kind === "folder"),
        follow,
      );
    });
    return tree;
  }

  /** Runs work that reads the whole vault after the earlier work of that kind, whose listings it can then reuse. */
  inTurn<Result>(work: () => Promise<Result>): Promise<Result> {
    const result = this.#lastTurn.then(work);
    this.#lastTurn = result.catch(handledElsewhere);
    return result;
  }

  /** Returns the last listing of a folder, which may be outdated, or lists the folder if there is none. */
  async lastListed(key: bigint): Promise<readonly VaultItem[]> {
    return this.#listings.get(key) ?? this.list(key);
  }

  /** Returns the encrypted item that has a name now. */
  async find(parentKey: bigint, name: string): Promise<VaultItem | undefined> {
    return (await this.list(parentKey)).find((item) => item.name === name && item.kind !== "stray");
  }

  #listTop(): Promise<readonly Entry[]> {
    return this.#store.list({ entryId: this.topKey });
  }

  async #followedIdOf(key: bigint): Promise<string> {
    if (key !== this.topKey && this.item(key).kind !== "folder")
      throw new HoldfastError(
        "precondition",
        t("This folder is not part of the encrypted contents. To open it, lock the folder and show the stored files."),
      );
    const ids = [rootFolderId];
    for (const folder of this.pathOf(key)) ids.push(await this.folderIdOf(folder.key));
    if (new Set(ids).size === ids.length) return this.folderIdOf(key);
    throw new HoldfastError("precondition", t("This folder contains itself, so it can’t be opened."));
  }

  #readFile(parentKey: bigint, folderId: string, body: Entry): VaultItem[] {
    const decrypted = this.#decrypt(folderId, body.name);
    if (decrypted !== undefined)
      return [{ key: body.entryId, parentKey, name: shownName(decrypted, "", "file"), kind: "file", body }];
    if (/^dirid\b.*\.c9r$/s.test(body.name)) return [];
    return [unreadableItem(parentKey, body, body.name.endsWith(".c9r") ? "damaged" : "stray")];
  }

  async #readWrappers(parentKey: bigint, folderId: string, children: readonly Entry[]): Promise<VaultItem[]> {
    const wrappers = children.filter(({ kind }) => kind === EntryKind.FOLDER);
    return (await mapInGroups(wrappers, (one) => this.#readWrapper(parentKey, folderId, one))).flat();
  }

  async #readWrapper(parentKey: bigint, folderId: string, wrapper: Entry): Promise<VaultItem[]> {
    // Sync clients mark a conflicted copy of a folder either before or after the extension.
    const [, stem = "", extension, ending = ""] = /^(.*)\.(c9r|c9s)(.*)$/s.exec(wrapper.name) ?? [];
    if (extension === undefined) return [unreadableItem(parentKey, wrapper, "stray")];
    const children = await this.#store.list(wrapper);
    const bodies = bodiesAmong(children);
    if (bodies.length === 0) return [];
    const isShortened = extension === "c9s";
    const nameFile = children.find(({ name }) => name === structureNames.fullName);
    const fullName = isShortened
      ? nameFile && (await this.#textOf(nameFile).catch(ignoringKinds("dataLoss", "precondition")))
      : `${stem}.c9r`;
    const decrypted = this.#decrypt(folderId, fullName ?? "");
    if (decrypted === undefined) return [unreadableItem(parentKey, wrapper, "damaged")];
    const suffix = (isShortened ? stem.slice(shortenedLength) : "") + ending;
    return bodies.map((body) => {
      const [, type, ownSuffix = ""] = bodyName.exec(body.name) ?? [];
      const kind = kindsOfBodies[type as keyof typeof kindsOfBodies];
      return {
        key: body.entryId,
        parentKey,
        name: shownName(decrypted, suffix + ownSuffix, kind),
        kind,
        body,
        wrapper,
      };
    });
  }

  #decrypt(folderId: string, fullName: string): DecryptedName | undefined {
    const key = `${folderId}/${fullName}`;
    if (!this.#names.has(key)) this.#names.set(key, decryptName(this.keys, folderId, fullName));
    return this.#names.get(key);
  }

  async #textOf(file: Entry): Promise<string> {
    if (file.sizeBytes > textBytesMax)
      throw new HoldfastError("precondition", t("This file is incomplete or damaged."));
    const key = `${file.entryId}/${file.versionId}`;
    const text = this.#texts.get(key) ?? new TextDecoder().decode(await this.#store.read(file));
    this.#texts.set(key, text);
    return text;
  }
}

/** Maps a few values at a time. `map` may append to `values`. */
async function mapInGroups<Value, Result>(values: readonly Value[], map: (value: Value) => Promise<Result>) {
  const results: Result[] = [];
  while (results.length < values.length)
    results.push(...(await Promise.all(values.slice(results.length, results.length + requestsMax).map(map))));
  return results;
}

function unreadableItem(parentKey: bigint, body: Entry, kind: "stray" | "damaged"): VaultItem {
  return { key: body.entryId, parentKey, name: body.name, kind, body };
}

/** The mark of a conflicted copy goes before a file's extension, so that the file still opens in its viewer. */
function shownName({ name, conflictSuffix }: DecryptedName, suffix: string, kind: VaultItem["kind"]): string {
  const end = kind === "folder" ? name.length : stemLength(name);
  return (name.slice(0, end) + conflictSuffix + suffix + name.slice(end)).replaceAll("/", "_");
}

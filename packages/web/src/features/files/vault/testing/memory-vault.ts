/** A vault on a server in memory, for tests. */
import { create } from "@bufbuild/protobuf";
import { HoldfastError, must } from "@holdfast/base";
import { EntryKind, EntrySchema, type Entry } from "@holdfast/proto/model/v1/model";
import {
  contentFolderPath,
  createMasterKeys,
  decryptChunks,
  decryptName,
  defaultConfig,
  encryptName,
  headerBytes,
  readHeader,
  type Bytes,
} from "@holdfast/vault";
import { expect } from "vitest";
import { randomBytes } from "../../../../lib/random.ts";
import { createContent, encryptFile, VaultChanges } from "../vault-changes.ts";
import type { StoredPlace, VaultStore } from "../vault-store.ts";
import { Vault } from "../vault.ts";

/** The entry id of the vault. */
export const topKey = 1n;
/** Encodes text as UTF-8. */
export const bytesOf = (text: string) => new TextEncoder().encode(text);
const textOf = (bytes: Bytes) => new TextDecoder().decode(bytes);

/** A server in memory. `beforeChange` can make a change fail. */
export class MemoryStore implements VaultStore {
  readonly rows = new Map<bigint, StoredPlace & { versions: Bytes[]; isTrashed?: boolean }>();
  beforeChange: () => void = () => undefined;
  #nextId = 2n;

  entry(entryId: bigint): Entry {
    const { parentId, name, versions } = must(this.rows.get(entryId), "it exists");
    const file = { versionId: BigInt(versions.length), sizeBytes: BigInt(versions.at(-1)?.length ?? 0) };
    const kind = versions.length > 0 ? EntryKind.FILE : EntryKind.FOLDER;
    return create(EntrySchema, { entryId, parentId, name, kind, childCount: this.idsIn(entryId).length, ...file });
  }
  idsIn = (id: bigint) => [...this.rows].flatMap(([key, row]) => (row.parentId === id && !row.isTrashed ? key : []));
  at = ({ parentId, name }: StoredPlace) => this.idsIn(parentId).find((id) => this.rows.get(id)?.name === name);
  list = async ({ entryId }: Pick<Entry, "entryId">) => this.idsIn(entryId).map((id) => this.entry(id));
  read = async ({ entryId }: Entry) => must(this.rows.get(entryId)?.versions.at(-1), "it is a file");
  async write(place: StoredPlace, bytes: Bytes, options?: { isReplacing?: boolean }): Promise<void> {
    if (options?.isReplacing === true) this.rows.get(this.at(place) ?? 0n)?.versions.push(bytes);
    else this.rows.set(this.#nextId++, { ...this.#free(place), versions: [bytes] });
  }
  async createFolder(place: StoredPlace): Promise<Entry> {
    const id = this.at(place);
    if (id !== undefined && this.entry(id).kind === EntryKind.FOLDER) return this.entry(id);
    this.rows.set(this.#nextId, { ...this.#free(place), versions: [] });
    return this.entry(this.#nextId++);
  }
  move = async (id: bigint, place: StoredPlace) => this.#change(id, this.#free(place));
  async trash(id: bigint): Promise<void> {
    if (this.rows.get(id)?.isTrashed) throw new HoldfastError("notFound", "It is in the trash.");
    this.#change(id, { isTrashed: true });
  }
  async restore(id: bigint): Promise<Entry> {
    const row = must(this.rows.get(id), "it exists");
    if (!row.isTrashed) throw new HoldfastError("notFound", "It is not in the trash.");
    return this.#change(id, { isTrashed: false, name: this.at(row) ? `${row.name} (${id})` : row.name });
  }
  purge = async ({ entryId }: Entry) => void this.rows.delete(entryId);
  async purgeOlderVersions(id: bigint): Promise<void> {
    this.#change(id, { versions: this.rows.get(id)?.versions.slice(-1) });
  }
  #change(id: bigint, change: object): Entry {
    this.beforeChange();
    Object.assign(must(this.rows.get(id), "it exists"), change);
    return this.entry(id);
  }
  #free(place: StoredPlace): StoredPlace {
    this.beforeChange();
    if (this.at(place) !== undefined) throw new HoldfastError("nameTaken", "The name is in use.");
    return place;
  }
}

/** Creates an empty, unlocked vault. */
export async function startVault() {
  const store = new MemoryStore();
  const keys = { ...createMasterKeys(randomBytes), ...defaultConfig };
  const contentId = await createContent(store, topKey, keys, "");
  const vault = new Vault(store, topKey, keys);
  const changes = new VaultChanges(vault, store);
  const add = async (parentKey: bigint, name: string, text: string) => {
    const stored = await encryptFile(keys, bytesOf(text));
    await changes.addFile(parentKey, name, (place) => store.write(place, stored));
  };
  const names = async (key = topKey) => (await vault.list(key)).map(({ name, kind }) => `${kind} ${name}`).sort();
  return { store, keys, contentId, vault, changes, add, names };
}

/** Reads a vault without `Vault`, and fails for anything that Cryptomator's health check would report. */
export async function readHealthy({ store, keys }: Awaited<ReturnType<typeof startVault>>): Promise<string[]> {
  const decrypt = async (file: Entry) => {
    const bytes = await store.read(file);
    return textOf(await decryptChunks(await readHeader(keys, bytes), 0, bytes.slice(headerBytes)));
  };
  const lines: string[] = [];
  const folders = [{ id: "", path: "" }];
  for (const { id, path } of folders) {
    const contentId = contentFolderPath(keys, id).reduce(
      (parentId, name) => store.at({ parentId, name }) ?? 0n,
      topKey,
    );
    const children = await store.list({ entryId: contentId });
    expect(
      await decrypt(
        must(
          children.find(({ name }) => name === "dirid.c9r"),
          "the id has a backup",
        ),
      ),
    ).toBe(id);
    for (const child of children.filter(({ name }) => name !== "dirid.c9r")) {
      const parts = await store.list(child);
      const nameFile = parts.find(({ name }) => name === "name.c9s");
      const [body = child, ...others] = parts.filter((part) => part !== nameFile);
      const { name = "" } = decryptName(keys, id, nameFile ? textOf(await store.read(nameFile)) : child.name) ?? {};
      expect([child.name, body.kind, others]).toEqual([encryptName(keys, id, name).storedName, EntryKind.FILE, []]);
      if (body.name === "dir.c9r") folders.push({ id: textOf(await store.read(body)), path: `${path}/${name}` });
      lines.push(body.name === "dir.c9r" ? `${path}/${name}` : `${path}/${name}=${await decrypt(body)}`);
    }
  }
  const stored = store.idsIn(store.at({ parentId: topKey, name: "d" }) ?? 0n).flatMap(store.idsIn);
  expect(stored).toHaveLength(folders.length);
  return lines.sort();
}

import { create } from "@bufbuild/protobuf";
import { HoldfastError, isHoldfastError, must } from "@holdfast/base";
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
import { expect, test } from "vitest";
import { randomBytes } from "../../../lib/random.ts";
import { createContent, encryptFile, VaultChanges, withFreeName, type TrashedItem } from "./vault-changes.ts";
import { changePassword, createVault, inspectVault } from "./vault-keys.ts";
import type { StoredPlace, VaultStore } from "./vault-store.ts";
import { Vault } from "./vault.ts";

const topKey = 1n;
const bytesOf = (text: string) => new TextEncoder().encode(text);
const textOf = (bytes: Bytes) => new TextDecoder().decode(bytes);

/** A server in memory. `beforeChange` can make a change fail. */
class MemoryStore implements VaultStore {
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
  trash = async (id: bigint) => void this.#change(id, { isTrashed: true });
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

async function startVault() {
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
async function readHealthy({ store, keys }: Awaited<ReturnType<typeof startVault>>): Promise<string[]> {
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

test.each([1, 2, 3, 4, 5, 6])("random changes, undos and failures leave a healthy vault (seed %i)", async (seed) => {
  const started = await startVault();
  const { store, vault, changes, add } = started;
  let state = seed;
  const below = (count: number) => (state = (state * 48_271) % 2_147_483_647) % count;
  const pick = <Value>(values: readonly Value[]) => values[below(values.length)] as Value;
  const names = ["a", "b.txt", "ü".repeat(73), "c".repeat(147), "d".repeat(255)];
  const model = new Map<bigint, { parentKey: bigint; name: string; text?: string }>();
  const pathOf = (key: bigint): string | undefined => {
    const item = model.get(key);
    const above = item && pathOf(item.parentKey);
    return key === topKey ? "" : above === undefined ? undefined : `${above}/${item?.name}`;
  };
  const shown = () => [...model.keys()].filter((key) => pathOf(key) !== undefined);
  const trashed: [TrashedItem, NonNullable<ReturnType<typeof model.get>>][] = [];
  const act = async (step: number, key: bigint | undefined, parentKey: bigint, name: string) => {
    const choice = key === undefined ? below(2) : below(7);
    if (choice === 0) {
      await add(parentKey, name, `text ${step}`);
      model.set(must(await vault.find(parentKey, name), "it is listed").key, { parentKey, name, text: `text ${step}` });
    } else if (choice === 1 || key === undefined) {
      model.set((await changes.createFolder(parentKey, name, false)).key, { parentKey, name });
    } else if (choice <= 4) {
      const moved = await withFreeName(name, false, (free) => changes.move(key, parentKey, free));
      model.set(key, { ...model.get(key), parentKey, name: moved.name });
    } else if (choice === 5) {
      trashed.push([await changes.trash(key), must(model.get(key), "it is known")]);
      model.delete(key);
    } else {
      store.beforeChange = () => undefined;
      const [gone, before] = trashed.pop() ?? [];
      if (gone && before) model.set(gone.item.key, { ...before, name: (await changes.restore(gone)).name });
    }
  };
  for (let step = 0; step < 60; step++) {
    let changesLeft = below(4) === 0 ? below(5) : Infinity;
    let hasFailed = false;
    store.beforeChange = () => {
      if (changesLeft-- !== 0) return;
      hasFailed = true;
      throw new HoldfastError("unavailable", "The connection is lost.");
    };
    const folderKeys = [topKey, ...shown().filter((key) => model.get(key)?.text === undefined)];
    const isDone = await act(step, pick(shown()), pick(folderKeys), pick(names)).then(
      () => true,
      (thrown: unknown) => {
        if (isHoldfastError(thrown, "unavailable", "nameTaken", "wouldCycle", "precondition")) return false;
        throw thrown;
      },
    );
    // If only the last step of a rename fails, an empty wrapper stays. It is hidden, and is removed here.
    if (hasFailed && isDone) removeEmptyWrappers(store);
    const expected = shown().map((key) => [pathOf(key), model.get(key)?.text].filter(Boolean).join("="));
    expect(await readHealthy(started)).toEqual(expected.sort());
  }
});

function removeEmptyWrappers(store: MemoryStore): void {
  for (const [id, { name, versions }] of store.rows) {
    const isEmpty = store.idsIn(id).every((child) => store.entry(child).name === "name.c9s");
    if (/\.c9[rs]$/.test(name) && versions.length === 0 && isEmpty) store.rows.delete(id);
  }
}

test("conflicted copies, links, strays and unreadable names are listed", async () => {
  const { store, keys, contentId: parentId, vault, changes, add, names } = await startVault();
  await add(topKey, "plan.txt", "one");
  const stem = (name: string) => encryptName(keys, "", name).storedName.slice(0, -4);
  await store.write({ parentId, name: `${stem("plan.txt")} (conflicted copy).c9r` }, bytesOf(""));
  await store.write({ parentId, name: `${"A".repeat(24)}.c9r` }, bytesOf(""));
  await store.write({ parentId: topKey, name: "plan.txt" }, bytesOf("plain"));
  const link = await store.createFolder({ parentId, name: `${stem("link")}.c9r` });
  await store.write({ parentId: link.entryId, name: "symlink.c9r" }, bytesOf(""));
  await store.createFolder({ parentId, name: `${stem("unfinished")}.c9r` });
  const others = [`damaged ${"A".repeat(24)}.c9r`, "file plan (conflicted copy).txt", "file plan.txt", "link link"];
  expect(await names()).toEqual([...others, "stray plan.txt"]);
  const strayKey = must(store.at({ parentId: topKey, name: "plan.txt" }), "it is stored");
  await expect(changes.move(strayKey, topKey, "secret")).rejects.toMatchObject({ kind: "precondition" });
  await changes.encryptStray(vault.item(strayKey).key);
  expect(await names()).toEqual([...others, "file plan (2).txt"].sort());
  expect(store.rows.has(strayKey)).toBe(false);
});

test("a conflicted copy of dir.c9r is a second folder, and renaming either one heals the vault", async () => {
  const started = await startVault();
  const { store, keys, vault, changes, add, names } = started;
  const first = await changes.createFolder(topKey, "Trip", false);
  await createContent(store, topKey, keys, "other id");
  await store.write({ parentId: first.body.parentId, name: "dir (conflicted copy).c9r" }, bytesOf("other id"));
  expect(await names()).toEqual(["folder Trip", "folder Trip (conflicted copy)"]);
  await add(must(await vault.find(topKey, "Trip (conflicted copy)"), "it is listed").key, "a", "text");
  await changes.move(first.key, topKey, "Tour");
  expect(await readHealthy(started)).toEqual(["/Tour", "/Trip", "/Trip/a=text"]);
});

test("a folder that contains itself is neither followed nor emptied", async () => {
  const started = await startVault();
  const { store, keys, vault, changes, add } = started;
  const outer = await changes.createFolder(topKey, "Outer", false);
  await add(outer.key, "a", "text");
  const { folderId, contentId } = await vault.open(outer.key);
  const wrapper = await store.createFolder({
    parentId: contentId,
    name: encryptName(keys, folderId, "Loop").storedName,
  });
  await store.write({ parentId: wrapper.entryId, name: "dir.c9r" }, bytesOf(folderId));
  const loop = must(await vault.find(outer.key, "Loop"), "it is listed");
  await expect(vault.list(loop.key)).rejects.toThrow("contains itself");
  await changes.trash(loop.key);
  expect(await readHealthy(started)).toEqual(["/Outer", "/Outer/a=text"]);
});

test("two computers that create the same folder share it", async () => {
  const started = await startVault();
  const other = new VaultChanges(new Vault(started.store, topKey, started.keys), started.store);
  await started.names();
  const first = await other.createFolder(topKey, "Trip", true);
  expect((await started.changes.createFolder(topKey, "Trip", true)).key).toBe(first.key);
  expect(await readHealthy(started)).toEqual(["/Trip"]);
});

test("a new password replaces every copy of the key file, and the recovery code still works", async () => {
  const store = new MemoryStore();
  const { vault, recoveryCode } = await createVault(store, topKey, "first password");
  await store.write({ parentId: topKey, name: "masterkey.cryptomator.0A1B2C3D.bkup" }, bytesOf("old"));
  expect(await changePassword(store, vault, "second password")).toBe(true);
  const copies = [...store.rows.values()].filter(({ name }) => name.startsWith("masterkey.cryptomator"));
  expect(copies.flatMap(({ versions }) => versions)).toHaveLength(1);
  const { open } = await inspectVault(store, topKey);
  await expect(open("first password", false)).rejects.toMatchObject({ problem: "wrongPassword" });
  expect((await open("second password", false)).keys).toEqual(vault.keys);
  expect((await open(recoveryCode.toLowerCase(), true)).keys).toEqual(vault.keys);
}, 30_000);

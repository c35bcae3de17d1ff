/** What happens to a vault when another browser, a sync client or the server changes it too. */
import { HoldfastError, must } from "@holdfast/base";
import { contentFolderPath, encryptName } from "@holdfast/vault";
import { expect, test } from "vitest";
import { recoverLostItems } from "./lost-items.ts";
import { bytesOf, readHealthy, startVault, topKey } from "./testing/memory-vault.ts";
import { createContent, encryptFile, VaultChanges } from "./vault-changes.ts";
import { Vault } from "./vault.ts";

const original = ["/D", "/D/S", "/D/S/y=y", "/D/x=x", "/E"];

/** Creates the original items, which a second browser has listed too. */
async function start() {
  const started = await startVault();
  const { store, keys, changes, add } = started;
  const [d, e] = [await changes.createFolder(topKey, "D", false), await changes.createFolder(topKey, "E", false)];
  const s = await changes.createFolder(d.key, "S", false);
  await add(d.key, "x", "x");
  await add(s.key, "y", "y");
  const otherVault = new Vault(store, topKey, keys);
  for (const key of [topKey, d.key]) await otherVault.list(key);
  return { ...started, d, e, s, other: new VaultChanges(otherVault, store) };
}

/** Does what a sync client does for a file that was added to the deleted folder D on a computer. */
async function addToDeleted({ store, keys, contentId }: Awaited<ReturnType<typeof start>>, folderId: string) {
  const wrapper = await store.createFolder({ parentId: contentId, name: encryptName(keys, "", "D").storedName });
  await store.write({ parentId: wrapper.entryId, name: "dir.c9r" }, bytesOf(folderId));
  const parentId = await createContent(store, topKey, keys, folderId);
  const name = encryptName(keys, folderId, "a").storedName;
  await store.write({ parentId, name }, await encryptFile(keys, bytesOf("a")));
}

test("two folders that are moved into each other at the same time stay where they were", async () => {
  const started = await start();
  const { changes, other, d, e } = started;
  const results = await Promise.allSettled([changes.move(d.key, e.key, "D"), other.move(e.key, d.key, "E")]);
  expect(results.map(({ status }) => status)).toEqual(["rejected", "rejected"]);
  expect(await readHealthy(started)).toEqual(original);
});

test("deleting a folder keeps the contents that a folder elsewhere leads to", async () => {
  const started = await start();
  const { vault, changes, e, s } = started;
  const twin = await changes.addFolder(e.key, "Twin", await vault.folderIdOf(s.key));
  await (
    await changes.trash(twin.key)
  ).contents;
  expect(await readHealthy(started)).toEqual(original);
});

test("a second deletion does not bring the item back", async () => {
  const started = await start();
  await (
    await started.other.trash(started.d.key)
  ).contents;
  await expect(started.changes.trash(started.d.key)).rejects.toMatchObject({ kind: "notFound" });
  expect(await readHealthy(started)).toEqual(["/E"]);
});

test("a deletion that an outage has interrupted can be undone", async () => {
  const started = await start();
  const { store, changes, d, names } = started;
  let changesLeft = 2;
  store.beforeChange = () => {
    if (changesLeft-- <= 0) throw new HoldfastError("unavailable", "The connection is lost.");
  };
  const gone = await changes.trash(d.key);
  await gone.contents;
  expect(await names()).toEqual(["folder E"]);
  store.beforeChange = () => undefined;
  await changes.restore(gone);
  expect(await readHealthy(started)).toEqual(original);
});

test("an undo merges a folder with the one that a sync client has brought back", async () => {
  const started = await start();
  const { vault, changes, d } = started;
  const gone = await changes.trash(d.key);
  await gone.contents;
  await addToDeleted(started, await vault.folderIdOf(d.key));
  await changes.restore(gone);
  expect(await readHealthy(started)).toEqual([...original, "/D/a=a"].sort());
});

test("a stored folder without an item does not keep its name", async () => {
  const started = await start();
  const { store, keys, contentId: parentId, changes, add, e } = started;
  for (const name of ["F", "f"]) await store.createFolder({ parentId, name: encryptName(keys, "", name).storedName });
  await changes.move(e.key, topKey, "F");
  await add(topKey, "f", "f");
  expect(await readHealthy(started)).toEqual([...original.slice(0, -1), "/F", "/f=f"]);
});

test("a healthy vault has no missing items", async () => {
  const started = await start();
  expect(await recoverLostItems(started.vault, started.store)).toBe(0);
  expect(await readHealthy(started)).toEqual(original);
});

test("contents that the server has restored with a number are found", async () => {
  const started = await start();
  const { store, vault, changes, d } = started;
  const contents = await (await changes.trash(d.key)).contents;
  await addToDeleted(started, await vault.folderIdOf(d.key));
  for (const { entryId } of contents) await store.restore(entryId);
  expect(await recoverLostItems(vault, store)).toBe(1);
  expect(await readHealthy(started)).toEqual([...original, "/D/a=a"].sort());
});

test("contents are found if the server has restored the folder above them with a number", async () => {
  const started = await start();
  const { store, keys, vault, d } = started;
  const folderId = await vault.folderIdOf(d.key);
  const [data, name] = contentFolderPath(keys, folderId);
  const parentId = must(store.at({ parentId: topKey, name: data }), "the vault has a data folder");
  await store.move(must(store.at({ parentId, name }), "D has contents"), { parentId, name: `${name} (2)` });
  await createContent(store, topKey, keys, folderId);
  expect(await recoverLostItems(vault, store)).toBeGreaterThan(0);
  expect(await readHealthy(started)).toEqual(original);
});

test("a folder that nothing leads to is found, with the folders in it", async () => {
  const started = await start();
  const { store, vault, d } = started;
  await store.trash(must(d.wrapper, "a folder has a wrapper").entryId);
  expect(await recoverLostItems(vault, store)).toBe(1);
  expect(await readHealthy(started)).toEqual(original.map((line) => line.replace("/D", "/Recovered folder")).sort());
});

test("folders that contain each other are found", async () => {
  const started = await start();
  const { store, keys, vault, d, s } = started;
  const { folderId, contentId: parentId } = await vault.open(s.key);
  const name = encryptName(keys, folderId, "D").storedName;
  await store.move(must(d.wrapper, "a folder has a wrapper").entryId, { parentId, name });
  expect(await recoverLostItems(vault, store)).toBe(1);
  expect([original, ["/E", "/S", "/S/D", "/S/D/x=x", "/S/y=y"]]).toContainEqual(await readHealthy(started));
});

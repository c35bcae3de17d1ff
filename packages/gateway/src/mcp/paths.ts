/** Interprets the paths that an assistant sends, and decides where it may make changes. */
import { HoldfastError, ignoringKinds, isVirtualFolder } from "@holdfast/base";
import type { LifecycleRule } from "@holdfast/proto/model/v1/lifecycle";
import { EntryKind, type Entry } from "@holdfast/proto/model/v1/model";
import type { Target } from "../fs/refs.ts";
import type { ToolContext } from "./tool-context.ts";

/** Every Cryptomator vault has this file in its top folder. */
const vaultFileName = "vault.cryptomator";

/** Returns a path in the form "/a/b". Models often omit the first slash or begin with "./". Errors: notFound. */
export function absolutePath(path: string): string {
  return `/${namesOf(path).join("/")}`;
}

function namesOf(path: string): string[] {
  const names = path.split("/").filter((name) => name !== "" && name !== ".");
  if (!names.includes("..")) return names;
  throw new HoldfastError("notFound", 'This file or folder was not found. A path cannot contain "..".');
}

/**
 * Returns the folder and the name of an item that the assistant wants to create, change or remove, and the item if it
 * exists. Throws `denied` where a change could not be undone, or would damage a vault.
 */
export async function changeableAt(
  context: ToolContext,
  path: string,
): Promise<Target & { readonly existing: Entry | undefined }> {
  const { files } = context;
  const names = namesOf(path);
  const name = names.at(-1);
  if (name === undefined) throw refusal("The top folder itself cannot be changed. Name an item inside it.");
  if (names.some((one) => one.toLowerCase() === vaultFileName))
    throw refusal(`The name ${vaultFileName} is reserved for encrypted vaults.`);
  const find = async (parts: readonly string[]) =>
    (await files.stat({ path: `/${parts.join("/")}` }).catch(ignoringKinds("notFound")))?.entry;
  const existing = await find(names);
  // Removing a share from "Shared with me" is not part of any folder's history.
  if (isVirtualFolder(existing?.parentId))
    throw refusal("An assistant cannot change the list of shared items and team folders.");
  let nearest: { readonly folder: Entry; readonly depth: number } | undefined;
  for (let depth = 0; depth < names.length; depth++) {
    const folder = await find(names.slice(0, depth));
    if (folder?.kind !== EntryKind.FOLDER) break;
    nearest = { folder, depth };
    if ((await find([...names.slice(0, depth), vaultFileName]))?.kind === EntryKind.FILE)
      throw refusal("This folder is an end-to-end encrypted vault, which an assistant cannot read or change.");
  }
  if (existing?.kind === EntryKind.FOLDER) nearest = { folder: existing, depth: names.length };
  if (nearest !== undefined && !isVirtualFolder(nearest.folder.entryId))
    await requireRecoverable(context, nearest.folder, names.slice(nearest.depth).join("/"));
  return { parent: { path: `/${names.slice(0, -1).join("/")}` }, name, existing };
}

/** Refuses a place where items can be deleted permanently. `below` is its path within the folder, or "" for the folder. */
async function requireRecoverable({ requester }: ToolContext, { entryId }: Entry, below: string): Promise<void> {
  const { isOn, isInherited, mayContainMarked } = await requester.query("getAppData", { entryId });
  // A folder that is moved or trashed would lose the marks inside it.
  if (isOn || isInherited || (mayContainMarked && below === ""))
    throw refusal("This folder holds application data, which an assistant cannot change.");
  const { lifecycles } = await requester.query("getLifecycle", { entryId });
  const deletesThere = ({ isEnabled, prefix = "", expirationDays, expirationDateMs, noncurrentDays }: LifecycleRule) =>
    isEnabled &&
    (expirationDays ?? expirationDateMs ?? noncurrentDays) !== undefined &&
    (below === "" || below.startsWith(prefix) || prefix.startsWith(`${below}/`));
  if (lifecycles.some(({ rules }) => rules.some(deletesThere)))
    throw refusal("A lifecycle rule deletes old files here, so an assistant's change might not be undone.");
}

function refusal(reason: string): HoldfastError {
  return new HoldfastError("denied", `${reason} Nothing was changed.`);
}

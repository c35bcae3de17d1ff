/** The vaults that this page has unlocked. Their keys exist only here, so a reload locks them. */
import { HoldfastError } from "@holdfast/base";
import { create } from "zustand";
import { t } from "../../../lib/i18n.ts";
import { showToast } from "../../../ui/toast-store.ts";
import type { Vault } from "./vault.ts";

interface Vaults {
  readonly unlocked: readonly Vault[];
  /** The ids of the locked vaults whose stored files the user has asked to see. */
  readonly storedIds: readonly number[];
}

export const useVaults = create<Vaults>(() => ({ unlocked: [], storedIds: [] }));

/** Returns the key of the item that has an id in the web app. See `isEncrypted`. */
export function keyOf(id: number | bigint): bigint {
  return BigInt(id < 0 ? -id : id);
}

/** Returns the unlocked vault that has this id, or that contains the item with this id. */
export function vaultOf(id: number | bigint): Vault | undefined {
  const key = keyOf(id);
  return useVaults.getState().unlocked.find(({ topKey, items }) => topKey === key || (id < 0 && items.has(key)));
}

/** Like `vaultOf`. Errors: precondition. */
export function requireVault(id: number | bigint): Vault {
  const vault = vaultOf(id);
  if (vault === undefined) throw new HoldfastError("precondition", t("This encrypted folder is locked."));
  return vault;
}

/** Explains why an action that needs the server is not available. */
export const needsServerText = t(
  "This doesn’t work in an encrypted folder, because the server can’t read its contents.",
);

/** Disables a menu item or an action that needs the server, and gives the reason. */
export function needsServer<Item extends object>(item: Item) {
  const explain = () => void showToast(needsServerText, { isError: true });
  return { ...item, obstacle: needsServerText, onSelect: explain, run: explain };
}

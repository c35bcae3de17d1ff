import { addFolderKey, readFolderEncryption } from "@holdfast/runtime/node";
import { awaitKey, type AwaitKeyOptions, type ObtainedKey } from "./await-key.ts";
import { examineFolder, refuseUnusable } from "./examine-folder.ts";
import { KeyStore } from "./key-store.ts";
import { answerWhileLocked } from "./locked-gateway.ts";

export interface UnlockOptions extends Pick<AwaitKeyOptions, "unlockCommand" | "signal" | "onWaiting" | "report"> {
  /** Returns the addresses at which to look for masters, given those that the machine has stored. */
  readonly masterAddresses: (stored: readonly string[]) => readonly string[];
  /** Whether the machine's gateway serves HTTPS. */
  readonly usesHttps: boolean;
}

/** How a locked data folder was unlocked. `atMs` is a `performance.now` time. */
export type Unlocked = ObtainedKey & { readonly atMs: number };

/**
 * Waits until the data folder is unlocked, without writing anything. Returns undefined if it was not locked, as after a
 * restart of only the process. Errors: `precondition` (the data or its key is missing), `cancelled`.
 */
export async function unlockAtStart(dataPath: string, options: UnlockOptions): Promise<Unlocked | undefined> {
  const store = new KeyStore(dataPath);
  const { state, records } = await examineFolder(store);
  refuseUnusable(store, state);
  if (state !== "locked") return undefined;
  const stored = await store.readAccess();
  let reason = "Locked.";
  await using _server = await answerWhileLocked(stored?.gatewayAddress ?? "", options, () => reason);
  const obtained = await awaitKey({
    ...options,
    records,
    access: stored && { ...stored, addresses: options.masterAddresses(stored.addresses) },
    isUnlocked: () => readFolderEncryption(dataPath).kind === "unlocked",
    onWaiting: (text) => options.onWaiting((reason = text)),
  });
  if (obtained.key !== undefined) {
    addFolderKey(dataPath, obtained.key);
    refuseUnusable(store, (await examineFolder(store)).state);
  }
  options.report(`Unlocked ${obtained.source === "masters" ? "by another machine" : "with the backup key"}.`);
  return { ...obtained, atMs: performance.now() };
}

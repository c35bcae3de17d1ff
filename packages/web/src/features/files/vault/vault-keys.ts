/** Creates and unlocks vaults, and changes their passwords. */
import { ignoringKinds, isHoldfastError } from "@holdfast/base";
import { EntryKind } from "@holdfast/proto/model/v1/model";
import {
  configFileName,
  createMasterKeys,
  createRecoveryCode,
  defaultConfig,
  keyFileName,
  normaliseRecoveryCode,
  readConfig,
  recoveryFileName,
  rootFolderId,
  unlockKeyFile,
  VaultError,
  writeConfig,
  writeKeyFile,
} from "@holdfast/vault";
import { randomBytes, randomUuid } from "../../../lib/random.ts";
import { createContent } from "./vault-changes.ts";
import type { VaultStore } from "./vault-store.ts";
import { Vault } from "./vault.ts";

/** A vault that has not been unlocked. */
export interface LockedVault {
  readonly hasRecoveryCode: boolean;
  /** Throws a `VaultError`. It writes nothing. */
  readonly open: (secret: string, isRecoveryCode: boolean) => Promise<Vault>;
}

/** Key files and configurations have a few hundred bytes, so a larger file is not downloaded. */
const textBytesMax = 65_536n;
const encoder = new TextEncoder();

/** Turns an empty folder into a vault. The file that marks it as one is written last. */
export async function createVault(store: VaultStore, topKey: bigint, password: string) {
  const keys = createMasterKeys(randomBytes);
  const recoveryCode = createRecoveryCode(randomBytes);
  const write = (name: string, text: string) => store.write({ parentId: topKey, name }, encoder.encode(text));
  await createContent(store, topKey, keys, rootFolderId);
  await write(keyFileName, await writeKeyFile(keys, password, randomBytes));
  await write(recoveryFileName, await writeKeyFile(keys, recoveryCode, randomBytes));
  await write(configFileName, await writeConfig(keys, randomUuid()));
  return { vault: new Vault(store, topKey, { ...keys, ...defaultConfig }), recoveryCode };
}

/** Reads a vault's configuration. Throws a `VaultError` if no password could open the vault. */
export async function inspectVault(store: VaultStore, topKey: bigint): Promise<LockedVault> {
  const read = async (name: string) => {
    const file = (await store.list({ entryId: topKey })).find((child) => child.name === name);
    if (file?.kind !== EntryKind.FILE || file.sizeBytes > textBytesMax)
      throw new VaultError("damaged", `${name} is missing or too large.`);
    return new TextDecoder().decode(await store.read(file));
  };
  const verify = readConfig(await read(configFileName));
  return {
    hasRecoveryCode: (await store.list({ entryId: topKey })).some(({ name }) => name === recoveryFileName),
    async open(secret, isRecoveryCode) {
      const keys = isRecoveryCode
        ? await unlockKeyFile(await read(recoveryFileName), normaliseRecoveryCode(secret))
        : await unlockKeyFile(await read(keyFileName), secret);
      return new Vault(store, topKey, { ...keys, ...(await verify(keys)) });
    },
  };
}

/**
 * Replaces the key file, and deletes its older versions and Cryptomator's backups of it, which the old password would
 * still open. Returns false if the password has been changed, but some of those remain.
 */
export async function changePassword(store: VaultStore, { topKey, keys }: Vault, password: string): Promise<boolean> {
  const text = await writeKeyFile(keys, password, randomBytes);
  await store.write({ parentId: topKey, name: keyFileName }, encoder.encode(text), { isReplacing: true });
  try {
    const files = await store.list({ entryId: topKey });
    for (const file of files)
      if (file.name === keyFileName) await store.purgeOlderVersions(file.entryId);
      else if (/^masterkey\.cryptomator\.\w+\.bkup$/.test(file.name))
        await store.purge(file).catch(ignoringKinds("notFound"));
    // A conflicted copy is not deleted, because it may have the only keys of a vault that was created at the same time.
    return !files.some(({ name }) => /^masterkey[^.].*\.cryptomator$/s.test(name));
  } catch (thrown) {
    if (isHoldfastError(thrown)) return false;
    throw thrown;
  }
}

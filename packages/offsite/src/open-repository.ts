import { assert, HoldfastError, ignoringKinds, mebibyte, must } from "@holdfast/base";
import type { Random } from "@holdfast/runtime";
import { limitBandwidth } from "./bandwidth-limit.ts";
import { Inventory } from "./chunk-index/inventory.ts";
import { keyBytes, RepositoryKey } from "./format/cipher.ts";
import { checkRepository, encodeConfig, readRepositoryId, repairConfig, requireRepositoryId } from "./format/config.ts";
import { encrypterFor, ensureKeyFiles, unlockRepositoryKey } from "./format/key-files.ts";
import { readSnapshotFile, readSnapshotFiles } from "./format/snapshot-files.ts";
import { Store } from "./format/store.ts";
import { extendLocks } from "./operations/extend-locks.ts";
import { Prune } from "./operations/prune.ts";
import { readChunks } from "./operations/read-chunks.ts";
import { StreamReader } from "./operations/read-stream.ts";
import { Verification } from "./operations/verify.ts";
import { beginSnapshot } from "./operations/write-snapshot.ts";
import type { Repository, RepositoryOptions } from "./repository.ts";
import { configNames, type Target } from "./target.ts";

/** The repository key, or the text of a backup key file, which contains a line "AGE-SECRET-KEY-1...". */
export type RepositorySecret = { readonly repositoryKey: Uint8Array } | { readonly backupKey: string };

/** Returns a new repository key. */
export function generateRepositoryKey(random: Random): Uint8Array {
  return random.bytes(keyBytes);
}

/** Returns whether a target contains a repository. Throws `precondition` if its format is newer, or `dataLoss`. */
export async function hasRepository(target: Target, signal?: AbortSignal): Promise<boolean> {
  return (await readRepositoryId(target, { signal })) !== undefined;
}

/**
 * Creates a repository on an empty target. Call it only when an administrator adds the target, so that the empty mount
 * point of a missing disk is never taken for a new target. Repeating it with the same key is harmless. Throws
 * `precondition` if the target contains other files or another repository, and `invalidArgument` for a bad recipient.
 */
export async function createRepository(
  options: RepositoryOptions,
  keys: { readonly repositoryKey: Uint8Array; readonly backupRecipient: string },
): Promise<Repository> {
  const { target, signal } = options;
  assert(keys.repositoryKey.length === keyBytes, "a repository key has 32 bytes");
  const store = storeOf(options, new RepositoryKey(keys.repositoryKey));
  const { repositoryId } = store.key;
  // A bad recipient is rejected before anything is written.
  await encrypterFor(keys.backupRecipient);
  if (!(await hasRepository(target, signal))) {
    await target.prepare({ signal });
    const name = must(configNames[0], "the configuration has a name");
    await store.put(name, [encodeConfig(repositoryId)]).catch(ignoringKinds("nameTaken"));
  }
  if ((await readRepositoryId(target, { signal })) !== repositoryId)
    throw new HoldfastError(
      "precondition",
      `${target.description} already contains a backup. Nothing was changed. Provide its backup key to continue using it, or choose an empty location.`,
    );
  await repairConfig(store);
  await ensureKeyFiles(store, keys.backupRecipient);
  return repositoryOf(store, options);
}

/**
 * Opens a repository without writing to it. Throws `notFound` if the target has none, `denied` if the key is wrong,
 * `precondition` if the format is newer than this version, and `dataLoss` if the configuration is damaged.
 */
export async function openRepository(options: RepositoryOptions, secret: RepositorySecret): Promise<Repository> {
  const { target, signal } = options;
  if ("backupKey" in secret) {
    const id = await requireRepositoryId(target, { signal });
    return repositoryOf(storeOf(options, await unlockRepositoryKey(target, id, secret.backupKey, { signal })), options);
  }
  const store = storeOf(options, new RepositoryKey(secret.repositoryKey));
  await checkRepository(store);
  return repositoryOf(store, options);
}

function storeOf({ target, ports, signal, bytesPerSecondMax = 0 }: RepositoryOptions, key: RepositoryKey): Store {
  const pace = bytesPerSecondMax > 0 ? limitBandwidth(bytesPerSecondMax, ports, signal) : undefined;
  return new Store({ target, key, ports, signal, pace });
}

function repositoryOf(store: Store, { cache, objectBytes = 32 * mebibyte }: RepositoryOptions): Repository {
  const inventory = new Inventory(store, cache);
  const context = { store, inventory, objectBytes };
  return {
    id: store.key.repositoryId,
    key: store.key.bytes,
    async listSnapshots() {
      const { files, damagedIds } = await readSnapshotFiles(store);
      // The snapshots may be newer than the index.
      inventory.isStale = true;
      return { snapshots: files.map(({ snapshot }) => snapshot), damagedIds };
    },
    beginSnapshot: (options) => beginSnapshot(context, options),
    async *readMetadata(snapshotId) {
      const file = await readSnapshotFile(store, snapshotId);
      inventory.isStale = true;
      yield* new StreamReader(context).read(file, "metadata");
    },
    readChunks: (chunks) => readChunks(context, chunks),
    async readChunk(chunk) {
      for await (const { bytes, error } of readChunks(context, [chunk])) {
        if (error !== undefined) throw error;
        return bytes;
      }
      throw new HoldfastError("internal", "Reading a chunk returned no result.");
    },
    verify: (options) => new Verification(context, options).run(),
    extendLocks: (snapshotId, onProgress) => extendLocks(context, snapshotId, onProgress),
    prune: (options) => new Prune(context, options).run(),
  };
}

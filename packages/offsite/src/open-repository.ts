import type { Random } from "@holdfast/runtime";
import type { Repository, RepositoryOptions } from "./repository.ts";
import type { Target } from "./target.ts";

/** The repository key, or the text of a backup key file, which contains a line "AGE-SECRET-KEY-1...". */
export type RepositorySecret = { readonly repositoryKey: Uint8Array } | { readonly backupKey: string };

/** Returns a new repository key. */
export declare function generateRepositoryKey(random: Random): Uint8Array;

/** Returns whether a target contains a repository. Throws `precondition` if its format is newer, or `dataLoss`. */
export declare function hasRepository(target: Target, signal?: AbortSignal): Promise<boolean>;

/**
 * Creates a repository on an empty target. Call it only when an administrator adds the target, so that the empty mount
 * point of a missing disk is never taken for a new target. Repeating it with the same key is harmless. Throws
 * `precondition` if the target contains other files or another repository, and `invalidArgument` for a bad recipient.
 */
export declare function createRepository(
  options: RepositoryOptions,
  keys: { readonly repositoryKey: Uint8Array; readonly backupRecipient: string },
): Promise<Repository>;

/**
 * Opens a repository without writing to it. Throws `notFound` if the target has none, `denied` if the key is wrong,
 * `precondition` if the format is newer than this version, and `dataLoss` if the configuration is damaged.
 */
export declare function openRepository(options: RepositoryOptions, secret: RepositorySecret): Promise<Repository>;

import type { RepositoryOptions } from "../repository.ts";

/** Returns the `cache` for a repository in a local folder, which is created when needed. Use one folder per target. */
export declare function openIndexCache(folder: string): NonNullable<RepositoryOptions["cache"]>;

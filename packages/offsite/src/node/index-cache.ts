import type { Target } from "../target.ts";
import { DirectoryTarget } from "./directory-target.ts";

/** Returns the `cache` for a repository in a local folder, which is created when needed. Use one folder per target. */
export function openIndexCache(folder: string): Target {
  return new DirectoryTarget(folder, { isCache: true });
}

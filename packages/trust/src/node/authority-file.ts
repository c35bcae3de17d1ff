import { saveFile } from "@holdfast/runtime/node";
import { createAuthority } from "../authority.ts";

/**
 * Reads the authority's file, or creates it with a new authority. Only its owner can read it, because whoever has it
 * can pretend to be any process of the cluster. Errors: those of the file system.
 */
export async function saveAuthorityFile(file: string, clusterId: string): Promise<string> {
  return saveFile(file, () => createAuthority(clusterId));
}

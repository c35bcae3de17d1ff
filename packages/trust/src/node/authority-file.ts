import { saveFile } from "@holdfast/runtime/node";
import { createAuthority } from "../authority.ts";

/**
 * Reads the authority's file, or creates it with a new authority. Only the file's owner can read it, because anyone who
 * has the key can impersonate any process of the cluster. File system errors are passed on.
 */
export async function saveAuthorityFile(file: string, clusterId: string): Promise<string> {
  return saveFile(file, () => createAuthority(clusterId));
}

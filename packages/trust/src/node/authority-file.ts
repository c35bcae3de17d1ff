import { saveFile } from "@holdfast/runtime/node";
import { createAuthority } from "../authority.ts";

/**
 * Reads the certificate authority's file. If the file does not exist, a new authority is created and saved. Only the
 * file's owner can read it, because anyone who has the key can impersonate any process in the cluster. File system
 * errors are passed on.
 */
export async function saveAuthorityFile(file: string, clusterId: string): Promise<string> {
  return saveFile(file, () => createAuthority(clusterId));
}

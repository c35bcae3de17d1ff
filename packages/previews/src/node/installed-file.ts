import { readFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";

/** Reads a file of a dependency. `specifier` has the form of an import. */
export function readInstalledFile(specifier: string): Promise<Uint8Array> {
  return readFile(fileURLToPath(import.meta.resolve(specifier)));
}

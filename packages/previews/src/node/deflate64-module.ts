import { readFile } from "node:fs/promises";
import { createRequire } from "node:module";

/** Reads the WebAssembly module of zip.js. Unlike `readInstalledFile`, this also works in the gateway's bundle. */
export function readDeflate64Module(): Promise<Uint8Array> {
  const require = createRequire(import.meta.url);
  return readFile(require.resolve("@zip.js/zip.js/dist/zip-module.wasm"));
}

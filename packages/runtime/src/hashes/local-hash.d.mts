import type { StartHash } from "../ports/hashes.ts";

/** Starts a hash that is computed on the calling thread. It never fails, and does not have to be closed. */
export const startLocalHash: StartHash;

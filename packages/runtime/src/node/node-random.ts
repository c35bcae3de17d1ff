import { randomBytes, randomFillSync } from "node:crypto";
import type { Random } from "../ports/random.ts";

/**
 * Small requests are served from a block of random bytes, because each system call costs about as much as filling the
 * block.
 */
const blockBytes = 4096;
const smallBytesMax = 64;

/** The `Random` port of the operating system. Use `fraction` only for jitter and choices, not for secrets. */
export function createNodeRandom(): Random {
  const block = new Uint8Array(blockBytes);
  let usedBytes = blockBytes;
  const bytes = (count: number): Uint8Array => {
    if (count > smallBytesMax) return new Uint8Array(randomBytes(count));
    if (usedBytes + count > blockBytes) {
      randomFillSync(block);
      usedBytes = 0;
    }
    const drawn = block.slice(usedBytes, usedBytes + count);
    // The returned bytes may become a secret, so do not keep them here.
    block.fill(0, usedBytes, usedBytes + count);
    usedBytes += count;
    return drawn;
  };
  return { fraction: () => Math.random(), bytes };
}

import { randomFillSync } from "node:crypto";
import type { Random } from "../ports/random.ts";

/**
 * Small requests for random bytes are served from a prefilled block of this size, because a system call for a few bytes
 * costs about as much as filling the whole block.
 */
const blockBytes = 4096;
const smallBytesMax = 64;

/** The `Random` port of the operating system. Use `fraction` only for jitter and choices, not for secrets. */
export function createNodeRandom(): Random {
  const block = new Uint8Array(blockBytes);
  let usedBytes = blockBytes;
  const bytes = (count: number): Uint8Array => {
    if (count > smallBytesMax) return randomFillSync(new Uint8Array(count));
    if (usedBytes + count > blockBytes) {
      randomFillSync(block);
      usedBytes = 0;
    }
    const drawn = block.slice(usedBytes, usedBytes + count);
    // The returned bytes may be used as a secret, so erase them from the block.
    block.fill(0, usedBytes, usedBytes + count);
    usedBytes += count;
    return drawn;
  };
  return { fraction: () => Math.random(), bytes };
}

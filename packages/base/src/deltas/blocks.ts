/**
 * Splits content into blocks of about 8 KiB, whose boundaries depend only on the bytes before them. After an insertion,
 * the following blocks are therefore the same as before. This is the Gear hash of FastCDC. Its constants are part of the
 * public API (docs/reference/deltas.md), so they must not change.
 */
const blockBytesMin = 2 * 1024;
const blockBytesMax = 64 * 1024;
/** On average, one in 6,144 hashes is below this value. */
const boundaryHashLimit = 699_050;

let gearTable: Int32Array | undefined;

/** Returns the first 256 numbers of the generator xorshift32 with the seed 1. */
function createGearTable(): Int32Array {
  let state = 1;
  return Int32Array.from({ length: 256 }, () => {
    state ^= state << 13;
    state ^= state >>> 17;
    return (state ^= state << 5);
  });
}

/** Returns the length of the first block, or undefined if the bytes end before that block does. */
export function firstBlockLength(bytes: Uint8Array): number | undefined {
  const gear = (gearTable ??= createGearTable());
  const end = Math.min(bytes.length, blockBytesMax);
  for (let position = blockBytesMin, hash = 0; position < end; position++) {
    hash = ((hash << 1) + (gear[bytes[position] ?? 0] ?? 0)) | 0;
    if (hash >>> 0 < boundaryHashLimit) return position + 1;
  }
  return end === blockBytesMax ? end : undefined;
}

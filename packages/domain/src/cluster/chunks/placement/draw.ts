/** Hashes two integers to 32 well-mixed bits by applying the MurmurHash3 finaliser twice. Do not use it for secrets. */
export function mix(left: number, right: number): number {
  const high = Math.floor(left / 0x1_0000_0000);
  return finalize(finalize((left >>> 0) ^ Math.imul(high, 0x9e37_79b1)) ^ Math.imul(right | 0, 0x85eb_ca77));
}

/**
 * Returns an item's key for weighted random sampling, in which the item with the largest key is chosen. The key is
 * ln(u) / weight, where u is `uniform32` scaled to lie between 0 and 1.
 */
export function drawKey(uniform32: number, weight: number): number {
  return Math.log((uniform32 + 0.5) / 0x1_0000_0000) / weight;
}

function finalize(value: number): number {
  let bits = value | 0;
  bits = Math.imul(bits ^ (bits >>> 16), 0x85eb_ca6b);
  bits = Math.imul(bits ^ (bits >>> 13), 0xc2b2_ae35);
  return (bits ^ (bits >>> 16)) >>> 0;
}

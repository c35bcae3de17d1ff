/** Returns bytes from a cryptographically secure source. */
export function randomBytes(length: number): Uint8Array<ArrayBuffer> {
  return crypto.getRandomValues(new Uint8Array(length));
}

/** Returns random bytes as lower-case hex. Request ids and upload ids use the default length. */
export function randomHex(byteCount = 16): string {
  return Array.from(randomBytes(byteCount), (byte) => byte.toString(16).padStart(2, "0")).join("");
}

/** Returns a random UUID (version 4 of RFC 9562), also over plain HTTP. */
export function randomUuid(): string {
  const hex = randomHex();
  const variant = (8 + (Number.parseInt(hex.charAt(16), 16) % 4)).toString(16);
  return hex.replace(/^(.{8})(.{4}).(.{3}).(.{3})/, `$1-$2-4$3-${variant}$4-`);
}

/** Returns a uniformly distributed number in [0, 1). */
export function randomFraction(): number {
  return (crypto.getRandomValues(new Uint32Array(1))[0] ?? 0) / 2 ** 32;
}

const alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

/** Encodes bytes as base64url, without padding. */
export function toBase64Url(bytes: readonly number[]): string {
  let encoded = "";
  let bits = 0;
  let bitCount = 0;
  for (const byte of bytes) {
    bits = ((bits << 8) | byte) & 0xffff;
    bitCount += 8;
    for (; bitCount >= 6; bitCount -= 6) encoded += alphabet[(bits >> (bitCount - 6)) & 63] ?? "";
  }
  return bitCount === 0 ? encoded : encoded + (alphabet[(bits << (6 - bitCount)) & 63] ?? "");
}

/** Decodes base64url. Returns undefined if the text contains a character that is not in the alphabet. */
export function fromBase64Url(encoded: string): readonly number[] | undefined {
  const bytes: number[] = [];
  let bits = 0;
  let bitCount = 0;
  for (const character of encoded) {
    const value = alphabet.indexOf(character);
    if (value < 0) return undefined;
    bits = ((bits << 6) | value) & 0xffff;
    bitCount += 6;
    if (bitCount < 8) continue;
    bitCount -= 8;
    bytes.push((bits >> bitCount) & 255);
  }
  return bytes;
}

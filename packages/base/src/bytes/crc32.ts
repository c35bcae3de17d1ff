/** The polynomial of CRC-32 (zip, gzip, PNG), bits reflected. */
const polynomial = 0xedb88320;
/** x^0 and x^8 as reflected polynomials. */
const one = 0x80000000;
const oneByte = 0x00800000;

const table = Int32Array.from({ length: 256 }, (_, byte) => {
  let remainder = byte;
  for (let bit = 0; bit < 8; bit++)
    remainder = (remainder & 1) === 0 ? remainder >>> 1 : (remainder >>> 1) ^ polynomial;
  return remainder;
});

/**
 * Computes a CRC-32 in plain JavaScript, for the browser and for small inputs. In Node.js, `zlib.crc32` is a hundred
 * times faster.
 */
export function crc32OfSmall(bytes: Uint8Array): number {
  let crc = -1;
  for (let at = 0; at < bytes.length; at++) crc = (table[(crc ^ (bytes[at] ?? 0)) & 0xff] ?? 0) ^ (crc >>> 8);
  return ~crc >>> 0;
}

/** The CRC-32 and length of a piece of data. They are enough to compute the CRC-32 of several concatenated pieces. */
export interface ChecksummedLength {
  readonly crc32: number;
  readonly lengthBytes: number;
}

/**
 * Computes the CRC-32 of concatenated pieces without reading their bytes. Appending a piece multiplies the previous CRC
 * by a polynomial that depends only on the piece's length, so the polynomial is reused for pieces of equal length. The
 * algorithm is from crc32_combine in zlib 1.2.12 and later.
 */
export function combineCrc32(pieces: Iterable<ChecksummedLength>): number {
  let combined = 0;
  let factor = one;
  let factorLengthBytes = 0;
  for (const { crc32, lengthBytes } of pieces) {
    if (lengthBytes !== factorLengthBytes) {
      factor = shiftBy(lengthBytes);
      factorLengthBytes = lengthBytes;
    }
    combined = (multiply(factor, combined) ^ crc32) >>> 0;
  }
  return combined;
}

/** Computes the polynomial x^(8 * lengthBytes) by repeated squaring. */
function shiftBy(lengthBytes: number): number {
  let product = one;
  let square = oneByte;
  for (let left = lengthBytes; left > 0; left = Math.floor(left / 2)) {
    if (left % 2 === 1) product = multiply(square, product);
    square = multiply(square, square);
  }
  return product;
}

/** Multiplies two polynomials modulo the CRC-32 polynomial. */
function multiply(factor: number, other: number): number {
  let product = 0;
  let shifted = other;
  for (let bit = 0x80000000; bit !== 0; bit >>>= 1) {
    if ((factor & bit) !== 0) product ^= shifted;
    shifted = (shifted & 1) === 0 ? shifted >>> 1 : (shifted >>> 1) ^ polynomial;
  }
  return product >>> 0;
}

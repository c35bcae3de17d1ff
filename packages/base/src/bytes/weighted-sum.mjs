// The arithmetic of parity.ts, in GF(2^8) with the polynomial 0x11d. The transfer threads also load this file, so it is
// written in plain JavaScript. Its types are in weighted-sum.d.mts.

/** Multiplies two numbers in GF(2^8). */
export function multiply(one, other) {
  let product = 0;
  for (let doubled = one, bits = other; bits > 0; bits >>= 1) {
    if ((bits & 1) !== 0) product ^= doubled;
    doubled = doubled < 0x80 ? doubled << 1 : (doubled << 1) ^ 0x11d;
  }
  return product;
}

/** Adds a term to a sum. Bytes beyond the end of the sum are ignored. */
export function addTerm(sum, { offsetBytes, bytes, weight }) {
  const part = sum.subarray(offsetBytes, offsetBytes + bytes.length);
  if (weight === 1) addPlain(part, bytes);
  else addWeighted(part, bytes, productsOf(weight));
}

/** Overwrites `sum` with the sum of the terms. Bytes that no term covers become zero. */
export function sumTerms(sum, terms) {
  sum.fill(0);
  let zerosFrom = 0;
  for (const term of terms) {
    const { offsetBytes, bytes, weight } = term;
    // Adding to zeros is the same as copying, which is several times faster.
    if (weight === 1 && offsetBytes >= zerosFrom && offsetBytes + bytes.length <= sum.length)
      sum.set(bytes, offsetBytes);
    else addTerm(sum, term);
    zerosFrom = Math.max(zerosFrom, offsetBytes + bytes.length);
  }
}

function addPlain(sum, bytes) {
  const [to, from] = [viewOf(sum), viewOf(bytes)];
  const wordsEnd = sum.length & ~3;
  for (let at = 0; at < wordsEnd; at += 4) to.setInt32(at, to.getInt32(at, true) ^ from.getInt32(at, true), true);
  for (let at = wordsEnd; at < sum.length; at++) sum[at] ^= bytes[at];
}

function addWeighted(sum, bytes, products) {
  const [to, from] = [viewOf(sum), viewOf(bytes)];
  const wordsEnd = sum.length & ~3;
  for (let at = 0; at < wordsEnd; at += 4) {
    const word = from.getInt32(at, true);
    to.setInt32(at, to.getInt32(at, true) ^ products[word & 0xffff] ^ (products[word >>> 16] << 16), true);
  }
  for (let at = wordsEnd; at < sum.length; at++) sum[at] ^= products[bytes[at]];
}

function viewOf(bytes) {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
}

/** Each table takes 128 KiB. Stripes of up to six members need only a few dozen different weights. */
const productTables = new Map();

/** Returns a table that multiplies both bytes of a 16-bit number by a weight. */
function productsOf(weight) {
  let table = productTables.get(weight);
  if (table === undefined) {
    const ofByte = Uint8Array.from({ length: 0x100 }, (_, byte) => multiply(byte, weight));
    table = new Uint16Array(0x1_0000).map((_, pair) => ofByte[pair & 0xff] | (ofByte[pair >> 8] << 8));
    productTables.set(weight, table);
  }
  return table;
}

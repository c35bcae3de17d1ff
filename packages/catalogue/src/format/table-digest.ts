import { ByteReader, ByteWriter } from "@holdfast/base";
import { progressTable } from "@holdfast/domain/kernel";
import { isDerivedKey, isProjectionTag } from "@holdfast/domain/store";

/** The key of the row that holds the digest of all the other rows. */
export const digestKey = Uint8Array.of(0x7f);

/** Whether this is `digestKey`. */
export function isDigestKey(key: Uint8Array): boolean {
  return key.length === 1 && key[0] === digestKey[0];
}

/** Whether a row must be the same on all masters at the same log index. */
export function isSharedKey(key: Uint8Array): boolean {
  const tag = key[0] ?? 0;
  return !isProjectionTag(tag) && tag !== progressTable.tag && !isDerivedKey(key);
}

const sumModulus = 2 ** 48;

/**
 * Returns `sum` modulo `sumModulus`, provided that `sum` is out of range by less than one modulus. The `%` operator is
 * avoided because it is slow for numbers this large.
 */
function wrap(sum: number): number {
  return sum < 0 ? sum + sumModulus : sum >= sumModulus ? sum - sumModulus : sum;
}

/**
 * Summarises the tables by their number of rows and the sums of the rows' checksums. The digest does not depend on the
 * order in which the rows were written.
 */
export class TableDigest {
  rowCount = 0;
  #sharedSum = 0;
  #otherSum = 0;

  /** Decodes a digest. Malformed bytes produce a digest that matches no set of rows. */
  static decode(bytes: Uint8Array): TableDigest {
    const reader = new ByteReader(bytes);
    const digest = new TableDigest();
    digest.rowCount = reader.varint();
    digest.#sharedSum = reader.varint();
    digest.#otherSum = reader.varint();
    return digest;
  }

  /** Records that a row's checksum has changed. A checksum is undefined if the row does not exist. */
  change(key: Uint8Array, before: number | undefined, after: number | undefined): void {
    this.rowCount += Number(after !== undefined) - Number(before !== undefined);
    const difference = ((after ?? 0) >>> 0) - ((before ?? 0) >>> 0);
    if (isSharedKey(key)) this.#sharedSum = wrap(this.#sharedSum + difference);
    else this.#otherSum = wrap(this.#otherSum + difference);
  }

  /** Returns the sum of the checksums of the shared rows (see `isSharedKey`), as 6 bytes. */
  sharedBytes(): Uint8Array {
    const bytes = Buffer.alloc(6);
    bytes.writeUIntBE(this.#sharedSum, 0, bytes.length);
    return new Uint8Array(bytes);
  }

  encode(): Uint8Array {
    const writer = new ByteWriter(24);
    for (const number of [this.rowCount, this.#sharedSum, this.#otherSum]) writer.varint(number);
    return writer.take();
  }
}

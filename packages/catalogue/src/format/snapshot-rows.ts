import { HoldfastError } from "@holdfast/base";
import type { KeyValueChange } from "@holdfast/runtime";

/** A row's header holds the lengths of its key and value. See docs/reference/formats/raft-snapshot.md. */
const rowHeaderBytes = 8;

/** Serialises rows of a store in key order. */
export class RowWriter {
  #buffer = Buffer.alloc(0);
  #bytes = 0;

  get bytes(): number {
    return this.#bytes;
  }

  add(key: Uint8Array, value: Uint8Array): void {
    const keyStart = this.#bytes + rowHeaderBytes;
    const end = keyStart + key.length + value.length;
    if (end > this.#buffer.length) this.#buffer = Buffer.concat([this.#buffer], 2 * end);
    this.#buffer.writeUInt32LE(key.length, this.#bytes);
    this.#buffer.writeUInt32LE(value.length, this.#bytes + 4);
    this.#buffer.set(key, keyStart);
    this.#buffer.set(value, keyStart + key.length);
    this.#bytes = end;
  }

  /** Returns the rows added since the last call. */
  take(): Uint8Array {
    const bytes = new Uint8Array(this.#buffer.subarray(0, this.#bytes));
    this.#bytes = 0;
    return bytes;
  }
}

/**
 * Parses the rows that a `RowWriter` has written. The rows share their memory with `bytes`. Throws `dataLoss` if the
 * bytes are malformed.
 */
export function rowsIn(bytes: Uint8Array): readonly KeyValueChange[] {
  const rows: KeyValueChange[] = [];
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  for (let at = 0; at < bytes.length;) {
    if (at + rowHeaderBytes > bytes.length) throw broken();
    const keyStart = at + rowHeaderBytes;
    const valueStart = keyStart + view.getUint32(at, true);
    const end = valueStart + view.getUint32(at + 4, true);
    if (end > bytes.length) throw broken();
    rows.push({ key: bytes.subarray(keyStart, valueStart), value: bytes.subarray(valueStart, end) });
    at = end;
  }
  return rows;
}

function broken(): HoldfastError {
  return new HoldfastError("dataLoss", "A piece of a snapshot ends in the middle of a row. Nothing was changed.");
}

import { combineCrc32 } from "@holdfast/base";
import { crc32 } from "@node-rs/crc32";

/** Each block of this size has its own CRC-32. */
export const blockSizeBytes = 65_536;

/** The size of one entry in the checksum table. */
export const checksumBytes = 4;

/** Computes the CRC-32 of every 64 KiB block. The data may arrive in pieces of any size. */
export class BlockChecksums {
  readonly #checksums: number[] = [];
  #blockCrc = 0;
  #blockFillBytes = 0;

  update(bytes: Uint8Array): void {
    let offset = 0;
    while (offset < bytes.length) {
      const end = Math.min(bytes.length, offset + blockSizeBytes - this.#blockFillBytes);
      this.#blockCrc = crc32(bytes.subarray(offset, end), this.#blockCrc);
      this.#blockFillBytes += end - offset;
      if (this.#blockFillBytes === blockSizeBytes) this.#closeBlock();
      offset = end;
    }
  }

  /** Returns the checksum table as it is written to the chunk file. No `update` may follow. */
  table(): Uint8Array {
    if (this.#blockFillBytes > 0) this.#closeBlock();
    const table = Buffer.alloc(checksumBytes * this.#checksums.length);
    this.#checksums.forEach((checksum, index) => table.writeUInt32BE(checksum, checksumBytes * index));
    return table;
  }

  #closeBlock(): void {
    this.#checksums.push(this.#blockCrc);
    this.#blockCrc = 0;
    this.#blockFillBytes = 0;
  }
}

/** Computes the CRC-32 of a whole chunk from those of its blocks. */
export function crc32OfTable(table: Uint8Array, chunkLengthBytes: number): number {
  const view = new DataView(table.buffer, table.byteOffset, table.length);
  const blocks = Array.from({ length: table.length / checksumBytes }, (_, block) => {
    const lengthBytes = Math.min(blockSizeBytes, chunkLengthBytes - block * blockSizeBytes);
    return { crc32: view.getUint32(checksumBytes * block), lengthBytes };
  });
  return combineCrc32(blocks);
}

/**
 * Returns the index of the first block whose checksum does not match, or undefined. `bytes` starts at block
 * `firstBlock` and has only whole blocks, except for the chunk's last one.
 */
export function findDamagedBlock(bytes: Uint8Array, table: Uint8Array, firstBlock: number): number | undefined {
  const view = new DataView(table.buffer, table.byteOffset, table.length);
  for (let offset = 0, block = firstBlock; offset < bytes.length; offset += blockSizeBytes, block++) {
    const entryOffset = checksumBytes * block;
    if (entryOffset + checksumBytes > table.length) return block;
    if (crc32(bytes.subarray(offset, offset + blockSizeBytes)) !== view.getUint32(entryOffset)) return block;
  }
  return undefined;
}

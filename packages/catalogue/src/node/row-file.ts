import { createCipheriv, createDecipheriv, randomBytes, randomUUID } from "node:crypto";
import { readSync } from "node:fs";
import { mkdir, open, unlink, type FileHandle } from "node:fs/promises";
import path from "node:path";
import { compareBytes, equalBytes, HoldfastError, must, plainBytes } from "@holdfast/base";
import { createCache } from "@holdfast/runtime";
import { toDiskError } from "@holdfast/runtime/node";
import { checksumOfRow } from "../format/row-checksums.ts";
import { rowsIn } from "../format/snapshot-rows.ts";
import { isDigestKey, TableDigest } from "../format/table-digest.ts";
import type { SortedRows } from "../catalogue.ts";

const blockBytes = 16 * 1024;
const cachedBlocksMax = 512;
const tagBytes = 16;

interface Block {
  readonly firstKey: Uint8Array;
  readonly positionBytes: number;
  /** The stored length, including the authentication tag. */
  readonly lengthBytes: number;
}

type Rows = ReturnType<typeof rowsIn>;

/**
 * The rows of a master's tables in a temporary file. Only the first key of each block stays in memory.
 *
 * The rows contain every user's file names, so the file is encrypted with a key that exists only in memory. It is also
 * unlinked as soon as it has been created, so that not even a crash leaves it behind.
 */
export class RowFile implements SortedRows {
  readonly #file: FileHandle;
  readonly #folder: string;
  readonly #key = randomBytes(32);
  readonly #blocks: Block[] = [];
  /** Decrypted blocks by number. */
  readonly #cache = createCache<number, Rows>({ sizeMax: cachedBlocksMax });
  #sizeBytes = 0;

  private constructor(file: FileHandle, folder: string) {
    this.#file = file;
    this.#folder = folder;
  }

  /**
   * Stores the pieces of a snapshot, whose rows are in key order, in a file in `folder`. Throws `dataLoss` if the rows
   * do not match their digest, and `noSpace` or `diskFailed` if the file cannot be written.
   */
  static async write(pieces: AsyncIterable<Uint8Array>, folder: string): Promise<RowFile> {
    const rows = new RowFile(await createUnlinked(folder), folder);
    try {
      const found = new TableDigest();
      let stored: Uint8Array | undefined;
      for await (const piece of pieces) {
        const pieceRows = rowsIn(piece);
        for (const { key, value } of pieceRows) {
          if (isDigestKey(key)) stored = value?.slice();
          else found.change(key, undefined, checksumOfRow(key, value));
        }
        await rows.#append(piece, pieceRows);
      }
      if (stored === undefined || !equalBytes(found.encode(), stored))
        throw new HoldfastError("dataLoss", "The list of files is damaged or incomplete, so it cannot be used.");
      return rows;
    } catch (error) {
      await rows.close();
      throw error;
    }
  }

  get(key: Uint8Array): Uint8Array | undefined {
    const number = this.#blockOf(key);
    if (number < 0) return undefined;
    const rows = this.#rowsOf(number);
    const row = rows[lastAtMost(rows, key, (one) => one.key)];
    return row !== undefined && equalBytes(row.key, key) ? row.value : undefined;
  }

  *rowsFrom(start: Uint8Array): Generator<readonly [key: Uint8Array, value: Uint8Array]> {
    for (let number = Math.max(0, this.#blockOf(start)); number < this.#blocks.length; number++)
      for (const { key, value } of this.#rowsOf(number))
        if (value !== undefined && compareBytes(key, start) >= 0) yield [key, value];
  }

  close(): Promise<void> {
    this.#cache.clear();
    return this.#file.close();
  }

  /** Cuts a piece into blocks that end between two rows, and writes them. */
  async #append(piece: Uint8Array, rows: Rows): Promise<void> {
    const parts: Uint8Array[] = [];
    let start = 0;
    let firstKey: Uint8Array | undefined;
    for (const { key, value = key } of rows) {
      firstKey ??= Uint8Array.from(key);
      const end = value.byteOffset + value.length - piece.byteOffset;
      if (end - start < blockBytes && end < piece.length) continue;
      const cipher = createCipheriv("aes-256-gcm", this.#key, nonceOf(this.#blocks.length));
      parts.push(cipher.update(piece.subarray(start, end)), cipher.final(), cipher.getAuthTag());
      const lengthBytes = end - start + tagBytes;
      this.#blocks.push({ firstKey, positionBytes: this.#sizeBytes, lengthBytes });
      this.#sizeBytes += lengthBytes;
      [start, firstKey] = [end, undefined];
    }
    await this.#file.appendFile(Buffer.concat(parts)).catch((cause: unknown) => {
      throw toDiskError(`write a temporary file in ${this.#folder}`, cause);
    });
  }

  #blockOf(key: Uint8Array): number {
    return lastAtMost(this.#blocks, key, (block) => block.firstKey);
  }

  #rowsOf(number: number): Rows {
    const rows = this.#cache.get(number) ?? this.#read(number);
    this.#cache.set(number, rows);
    return rows;
  }

  #read(number: number): Rows {
    const { positionBytes, lengthBytes } = must(this.#blocks[number], "the block exists");
    const stored = Buffer.alloc(lengthBytes);
    try {
      readSync(this.#file.fd, stored, 0, lengthBytes, positionBytes);
      const decipher = createDecipheriv("aes-256-gcm", this.#key, nonceOf(number));
      const block = decipher.setAuthTag(stored.subarray(-tagBytes)).update(stored.subarray(0, -tagBytes));
      decipher.final();
      return rowsIn(plainBytes(block));
    } catch (cause) {
      throw new HoldfastError("diskFailed", `A temporary file in ${this.#folder} could not be read back.`, { cause });
    }
  }
}

async function createUnlinked(folder: string): Promise<FileHandle> {
  const name = path.join(folder, `holdfast-${randomUUID()}.rows`);
  let file: FileHandle | undefined;
  try {
    await mkdir(folder, { recursive: true, mode: 0o700 });
    file = await open(name, "wx+", 0o600);
    await unlink(name);
    return file;
  } catch (cause) {
    await file?.close();
    throw toDiskError(`create a temporary file in ${folder}`, cause);
  }
}

function nonceOf(blockNumber: number): Uint8Array {
  const nonce = Buffer.alloc(12);
  nonce.writeUInt32BE(blockNumber);
  return nonce;
}

/** Returns the position of the last item whose key is not greater than `key`, or -1. The items must be sorted. */
function lastAtMost<T>(items: readonly T[], key: Uint8Array, keyOf: (item: T) => Uint8Array): number {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (compareBytes(keyOf(items[middle] as T), key) <= 0) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}

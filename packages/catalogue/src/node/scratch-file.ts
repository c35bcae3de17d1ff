import { createCipheriv, createDecipheriv, randomBytes, randomUUID } from "node:crypto";
import { readSync } from "node:fs";
import { mkdir, open, unlink, type FileHandle } from "node:fs/promises";
import path from "node:path";
import { HoldfastError, must, plainBytes } from "@holdfast/base";
import { toDiskError } from "@holdfast/runtime/node";

const tagBytes = 16;

/**
 * A temporary file of records, which are numbered from 0. Its methods throw `noSpace` or `diskFailed`.
 *
 * The records may contain every user's file names, so the file is encrypted with a key that exists only in memory. It
 * is also unlinked as soon as it has been created, so that not even a crash leaves it behind.
 */
export class ScratchFile {
  readonly #file: FileHandle;
  readonly #folder: string;
  readonly #key = randomBytes(32);
  /** The position at which each record ends. */
  readonly #ends: number[] = [];

  private constructor(file: FileHandle, folder: string) {
    this.#file = file;
    this.#folder = folder;
  }

  static async create(folder: string): Promise<ScratchFile> {
    return new ScratchFile(await createUnlinked(folder), folder);
  }

  /** Calls must not overlap. */
  async append(records: readonly Uint8Array[]): Promise<void> {
    const parts = records.flatMap((record) => {
      const cipher = createCipheriv("aes-256-gcm", this.#key, nonceOf(this.#ends.length));
      this.#ends.push((this.#ends.at(-1) ?? 0) + record.length + tagBytes);
      return [cipher.update(record), cipher.final(), cipher.getAuthTag()];
    });
    await this.#file.appendFile(Buffer.concat(parts)).catch((cause: unknown) => {
      throw toDiskError(`write a temporary file in ${this.#folder}`, cause);
    });
  }

  read(number: number): Uint8Array {
    const positionBytes = this.#ends[number - 1] ?? 0;
    const lengthBytes = must(this.#ends[number], "the record exists") - positionBytes;
    const stored = Buffer.alloc(lengthBytes);
    try {
      readSync(this.#file.fd, stored, 0, lengthBytes, positionBytes);
      const decipher = createDecipheriv("aes-256-gcm", this.#key, nonceOf(number));
      const record = decipher.setAuthTag(stored.subarray(-tagBytes)).update(stored.subarray(0, -tagBytes));
      decipher.final();
      return plainBytes(record);
    } catch (cause) {
      throw new HoldfastError("diskFailed", `A temporary file in ${this.#folder} could not be read back.`, { cause });
    }
  }

  *records(): Generator<Uint8Array> {
    for (const number of this.#ends.keys()) yield this.read(number);
  }

  close(): Promise<void> {
    return this.#file.close();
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

function nonceOf(recordNumber: number): Uint8Array {
  const nonce = Buffer.alloc(12);
  nonce.writeUInt32BE(recordNumber);
  return nonce;
}

import { decodeUtf8, encodeUtf8, HoldfastError, isHoldfastError, parseObject, sumOf } from "@holdfast/base";
import type { RepositoryPorts } from "../repository.ts";
import type { ByteRange, Target, TargetFile, TransferOptions } from "../target.ts";
import { decryptMessage, encryptMessage, type RepositoryKey } from "./cipher.ts";
import { compress, decompress } from "./compression.ts";
import { idOfName, type Folder } from "./names.ts";

/** Why a file's content is not available. */
export type Unreadable = "missing" | "damaged";

/** A file of the format, with the id in its name. */
export interface StoredFile extends TargetFile {
  readonly id: string;
}

export interface StoreOptions extends TransferOptions {
  readonly target: Target;
  readonly key: RepositoryKey;
  readonly ports: RepositoryPorts;
}

/** Reads and writes the files of one repository, with its key, its abort signal and its bandwidth limit. */
export class Store {
  readonly options: StoreOptions;
  readonly key: RepositoryKey;
  readonly ports: RepositoryPorts;
  /** The size of all files that this instance has written. */
  uploadedBytes = 0;
  readonly #transfer: TransferOptions;

  constructor(options: StoreOptions) {
    this.options = options;
    this.key = options.key;
    this.ports = options.ports;
    this.#transfer = { signal: options.signal, pace: options.pace };
  }

  /** Writes a file as it is, and returns its size. */
  async put(name: string, pieces: readonly Uint8Array[]): Promise<number> {
    await this.options.target.put(name, pieces, this.#transfer);
    const sizeBytes = sumOf(pieces, ({ length }) => length);
    this.uploadedBytes += sizeBytes;
    return sizeBytes;
  }

  /** Reads a file or a range as it is. Bytes that the medium cannot read count as damaged. */
  async get(name: string, range?: ByteRange): Promise<Uint8Array | Unreadable> {
    try {
      return (await this.options.target.get(name, { ...this.#transfer, ...(range && { range }) })) ?? "missing";
    } catch (error) {
      if (isHoldfastError(error, "dataLoss")) return "damaged";
      throw error;
    }
  }

  /** Lists the files in a folder that belong to the format. */
  async list(folder: Folder): Promise<StoredFile[]> {
    return (await this.options.target.list(folder, this.#transfer)).flatMap((file) => {
      const id = idOfName(folder, file.name);
      return id === undefined ? [] : { ...file, id };
    });
  }

  /** Makes the next read of a file come from the medium. A copy in memory would hide damage from a verification. */
  async dropCacheOfFile(name: string): Promise<void> {
    await this.options.target.dropCache?.([name], this.#transfer);
  }

  /** Like `dropCacheOfFile`, for all files in a folder. */
  async dropCacheOfFolder(folder: Folder): Promise<void> {
    const { target } = this.options;
    if (target.dropCache === undefined) return;
    const names = (await this.list(folder)).map(({ name }) => name);
    await target.dropCache(names, this.#transfer);
  }

  /** Deletes a file, and returns false if the target refuses. */
  async delete(name: string): Promise<boolean> {
    try {
      await this.options.target.delete(name, this.#transfer);
      return true;
    } catch (error) {
      if (isHoldfastError(error, "denied")) return false;
      throw error;
    }
  }

  /** Compresses, encrypts and writes a file, and returns its size. */
  putEncrypted(name: string, content: Uint8Array): Promise<number> {
    return this.put(name, encryptMessage(this.key.fileKey(name), compress(content), this.ports.random));
  }

  async getEncrypted(name: string): Promise<Uint8Array | Unreadable> {
    const message = await this.get(name);
    if (typeof message === "string") return message;
    const frame = decryptMessage(this.key.fileKey(name), message);
    return frame === undefined ? "damaged" : decompress(frame);
  }

  putJson(name: string, value: object): Promise<number> {
    return this.putEncrypted(name, encodeUtf8(JSON.stringify(value)));
  }

  /** The shape of the value is not checked, because only a holder of the key can have written it. */
  async getJson<Value extends object>(name: string): Promise<Value | Unreadable> {
    const content = await this.getEncrypted(name);
    if (typeof content === "string") return content;
    return (parseObject(decodeUtf8(content)) as Value | undefined) ?? "damaged";
  }

  /** Lets other work run during a long computation. Throws `cancelled`. */
  pause(): Promise<void> {
    return this.ports.timers.sleep(0, this.options.signal);
  }

  /** Returns the error for a file that cannot be read. `consequence` is one or more sentences. */
  unreadableError(name: string, reason: Unreadable, consequence: string): HoldfastError {
    const message = `The file ${name} in ${this.options.target.description} is ${reason}. ${consequence}`;
    return new HoldfastError("dataLoss", message);
  }
}

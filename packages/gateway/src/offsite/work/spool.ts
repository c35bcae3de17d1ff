import type { ScratchFile } from "@holdfast/catalogue";

/** A list of records whose beginning is kept in memory, and whose rest is kept in a temporary file in `folder`. */
export class Spool implements AsyncDisposable {
  readonly #folder: string;
  readonly #inMemory: Uint8Array[] = [];
  #freeBytes: number;
  #file: ScratchFile | undefined;

  constructor(folder: string, memoryBytesMax: number) {
    this.#folder = folder;
    this.#freeBytes = memoryBytesMax;
  }

  /** Calls must not overlap. Throws `noSpace` or `diskFailed`. */
  async add(record: Uint8Array): Promise<void> {
    this.#freeBytes -= record.length;
    if (this.#freeBytes >= 0) return void this.#inMemory.push(record);
    const catalogue = await import("@holdfast/catalogue");
    this.#file ??= await catalogue.ScratchFile.create(this.#folder);
    await this.#file.append([record]);
  }

  *[Symbol.iterator](): Generator<Uint8Array> {
    yield* this.#inMemory;
    yield* this.#file?.records() ?? [];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#file?.close();
  }
}

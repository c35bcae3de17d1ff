import { must } from "@holdfast/base";
import { holdBuffer, releaseBuffer } from "../buffer-pool.ts";
import type { HashStep, RunningHash } from "../ports/hashes.ts";

/** Pieces are collected up to this size or number, because each update may cost a message to a thread. */
const batchBytesMin = 512 * 1024;
const batchStepsMax = 1024;
/** The number of batches by which the reader of one stream may run ahead of its hash. */
const updatesMax = 8;
/** When the streams of the process together are this far ahead, each of them waits for every batch. */
const totalBacklogBytesMax = 16 * 2 ** 20;

let totalBacklogBytes = 0;

/**
 * Hashes a stream that arrives in small pieces, while its reader continues. The pieces are not copied, so they must not
 * be changed, but the caller may release them. Call `close` at the end, even after an error.
 */
export class StreamHash {
  readonly #hash: RunningHash;
  readonly #onDigest: ((digest: Uint8Array) => void) | undefined;
  /** The updates whose results have not been taken yet, oldest first. */
  readonly #updates: Promise<Uint8Array[]>[] = [];
  #batch: HashStep[] = [];
  #batchBytes = 0;
  #settledCount = 0;
  #lastDigest: Uint8Array | undefined;

  /** `onDigest` receives the digests in order. If it throws, `catchUp` or `flush` rejects with that error. */
  constructor(hash: RunningHash, onDigest?: (digest: Uint8Array) => void) {
    this.#hash = hash;
    this.#onDigest = onDigest;
  }

  /** Adds a step. Afterwards, the caller must call `catchUp` if `isBehind` is true. */
  add(step: HashStep): void {
    this.#batch.push(typeof step === "string" ? step : holdBuffer(step));
    if (typeof step !== "string") this.#batchBytes += step.length;
    if (this.#batchBytes >= batchBytesMin || this.#batch.length >= batchStepsMax) this.#send();
  }

  /** Whether results are waiting, or so much data is waiting that the caller must not add more. */
  get isBehind(): boolean {
    const isFull = this.#updates.length > updatesMax || totalBacklogBytes > totalBacklogBytesMax;
    return this.#updates.length > 0 && (isFull || this.#settledCount > 0);
  }

  /** Waits until the caller may add more data. Errors: unavailable. */
  async catchUp(): Promise<void> {
    while (this.isBehind) await this.#takeOldest();
  }

  /** Waits until all steps are done. Errors: unavailable. */
  async flush(): Promise<void> {
    if (this.#batch.length > 0) this.#send();
    while (this.#updates.length > 0) await this.#takeOldest();
  }

  /** Returns the digest of the data. Errors: unavailable. */
  async digest(): Promise<Uint8Array> {
    this.#batch.push("finish");
    await this.flush();
    return must(this.#lastDigest, "a finished hash has a digest");
  }

  close(): void {
    this.#hash.close();
  }

  #send(): void {
    const lengthBytes = this.#batchBytes;
    const steps = this.#batch;
    const update = this.#hash.update(steps);
    [this.#batch, this.#batchBytes] = [[], 0];
    this.#updates.push(update);
    totalBacklogBytes += lengthBytes;
    // An error is reported when the update's result is taken.
    const onSettled = (): void => {
      this.#settledCount++;
      totalBacklogBytes -= lengthBytes;
      for (const step of steps) if (typeof step !== "string") releaseBuffer(step);
    };
    update.then(onSettled, onSettled);
  }

  async #takeOldest(): Promise<void> {
    for (const digest of await must(this.#updates.shift(), "an update is pending")) {
      this.#lastDigest = digest;
      this.#onDigest?.(digest);
    }
    this.#settledCount--;
  }
}

/**
 * Returns the digest of each hash over a stream of large pieces, such as a stored file, and closes the hashes.
 * Each piece is released once it has been hashed. Errors: those of the source, and unavailable.
 */
export async function digestsOf(
  hashes: readonly RunningHash[],
  source: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
): Promise<Uint8Array[]> {
  try {
    for await (const piece of source) {
      await Promise.all(hashes.map((hash) => hash.update([piece])));
      releaseBuffer(piece);
    }
    return (await Promise.all(hashes.map((hash) => hash.update(["finish"])))).flat();
  } finally {
    for (const hash of hashes) hash.close();
  }
}

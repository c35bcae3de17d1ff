import { HoldfastError, phrase } from "@holdfast/base";
import { clientOf } from "../caller.ts";
import type { FileSystemDeps } from "../deps.ts";
import type { Lease, Reclaimable } from "../limits/fair-budget.ts";
import type { Requester } from "../requester.ts";
import type { FileBody } from "./file-commit.ts";

/**
 * An upload counts as making progress each time it delivers this many bytes. Any time spent waiting in between counts
 * as a stall.
 */
const progressBytesMin = 16 * 1024;

/**
 * Accounts for the memory of one upload. Nothing is reserved until the first bytes arrive. From then on, the upload
 * holds the memory for one chunk, however long the file is. Call `release` when the upload has ended.
 */
export class UploadMemory {
  /** The body, which can be read once. Errors: those of the body, and tooBusy if memory was refused or reclaimed. */
  readonly source: AsyncIterable<Uint8Array>;
  readonly #deps: FileSystemDeps;
  readonly #requester: Requester;
  #lease: Lease | undefined;
  #isReleased = false;
  /** Set while the upload waits for its client. */
  #waiting: { readonly sinceMs: number; readonly fail: (error: HoldfastError) => void } | undefined;
  /** The time waited and the bytes received since the upload last made noticeable progress. */
  #recent = { waitedMs: 0, bytes: 0 };

  constructor(deps: FileSystemDeps, requester: Requester, body: Pick<FileBody, "source" | "lengthBytes">) {
    this.#deps = deps;
    this.#requester = requester;
    this.source = this.#read(body.source[Symbol.asyncIterator](), body.lengthBytes ?? Infinity);
  }

  /** See `FileWriterOptions.tryReserve`. */
  readonly tryReserve = (bytes: number): (() => void) | undefined =>
    this.#deps.uploadMemory.tryAcquire(clientOf(this.#requester.caller), bytes)?.release;

  /** Returns the upload's memory to the budget. Idempotent. */
  release(): void {
    this.#isReleased = true;
    this.#lease?.release();
  }

  async *#read(pieces: AsyncIterator<Uint8Array>, lengthBytes: number): AsyncGenerator<Uint8Array> {
    try {
      for (let step = await this.#next(pieces); step.done !== true; step = await this.#next(pieces)) {
        this.#lease ??= await this.#reserve(lengthBytes);
        // The write may have failed while this loop was waiting for memory.
        if (this.#isReleased) this.release();
        yield step.value;
      }
    } finally {
      // Close the stream only if no read is pending. Closing waits for a pending read, and a stalled client would never
      // complete that read.
      if (this.#waiting === undefined) await pieces.return?.();
    }
  }

  async #next(pieces: AsyncIterator<Uint8Array>): Promise<IteratorResult<Uint8Array>> {
    if (this.#isReleased) throw closedForOthers();
    const { clock } = this.#deps;
    const sinceMs = clock.monotonicMs();
    const step = await new Promise<IteratorResult<Uint8Array>>((resolve, fail) => {
      this.#waiting = { sinceMs, fail };
      pieces.next().then(resolve, fail);
    });
    this.#waiting = undefined;
    this.#recent.waitedMs += clock.monotonicMs() - sinceMs;
    this.#recent.bytes += step.done === true ? Infinity : step.value.length;
    if (this.#recent.bytes >= progressBytesMin) this.#recent = { waitedMs: 0, bytes: 0 };
    return step;
  }

  async #reserve(lengthBytes: number): Promise<Lease> {
    const { uploadMemory, bytes, clock } = this.#deps;
    const { caller, scope } = this.#requester;
    const reclaimable: Reclaimable = {
      stalledMs: () =>
        this.#waiting === undefined ? 0 : this.#recent.waitedMs + clock.monotonicMs() - this.#waiting.sinceMs,
      onReclaimed: () => {
        this.#isReleased = true;
        this.#waiting?.fail(closedForOthers());
      },
    };
    const chunkBytes = Math.min(lengthBytes, await bytes.chunkSizeBytes());
    return uploadMemory.acquire(clientOf(caller), chunkBytes, scope.signal, reclaimable);
  }
}

function closedForOthers(): HoldfastError {
  return new HoldfastError(
    "tooBusy",
    phrase(
      "This upload was stopped because it was slow and other uploads were waiting. Nothing was stored. Try again.",
    ),
  );
}

import { createHash } from "node:crypto";
import type { Hash } from "node:crypto";
import type { WrittenChunk } from "@holdfast/proto/master/v1/content";
import { linkAbort } from "@holdfast/runtime";
import type { BufferPool } from "./buffer-pool.ts";
import { lengthOf } from "./chunk-sender.ts";
import type { ChunkWriter } from "./chunk-writer.ts";
import type { ClusterInfoSource } from "./cluster-info.ts";
import type { OwnMachine } from "./local-replicas.ts";
import { throwIfCancelled } from "./request-scope.ts";
import type { RequestScope } from "./request-scope.ts";

/** The maximum number of chunks of one file that are written concurrently. */
const chunksInFlightMax = 4;

/** The result of writing a stream: the chunks that the caller has to commit. */
export interface WrittenBytes {
  /** The chunks in file order. Each has the minimum number of durable replicas. */
  readonly chunks: readonly WrittenChunk[];
  readonly sizeBytes: number;
  /** The SHA-256 of the whole stream, unless `isHashedByCaller` was set. */
  readonly sha256: Uint8Array;
}

/** The dependencies and settings of `writeBytes`. */
export interface FileWriterOptions {
  readonly chunks: ChunkWriter;
  readonly clusterInfo: ClusterInfoSource;
  readonly buffers: BufferPool;
  readonly machine: Pick<OwnMachine, "sha256InThread"> | undefined;
  /**
   * Set this if the caller hashes the stream itself. The writer then saves a pass over the data, and the `sha256` that
   * it returns is only a hash of the chunk hashes.
   */
  readonly isHashedByCaller?: boolean;
  /**
   * Reserves memory for a full chunk, so that the next chunk can be filled while this one is being written. Returns a
   * function that releases the memory. If no memory is available it returns undefined, and reading from the source
   * pauses until the chunk has been written.
   */
  readonly tryReserve?: (bytes: number) => (() => void) | undefined;
}

/**
 * Writes a stream as chunks, which the caller then has to commit. Only the chunks being written and the chunk being
 * filled are held in memory, so a slow cluster slows down reading from the source. Throws `cancelled`, and passes on
 * errors from the source and from `ChunkWriter`.
 */
export async function writeBytes(
  options: FileWriterOptions,
  source: AsyncIterable<Uint8Array>,
  scope: RequestScope,
): Promise<WrittenBytes> {
  throwIfCancelled(scope);
  const stop = linkAbort(scope.signal);
  const { requestId, retryForMs, span } = scope;
  const upload = new Upload(options, { requestId, signal: stop.signal, retryForMs, span });
  try {
    return await upload.run(source);
  } catch (error) {
    stop.abort();
    await upload.abandon();
    throwIfCancelled(scope);
    throw error;
  } finally {
    stop.release();
  }
}

class Upload {
  readonly #options: FileWriterOptions;
  readonly #scope: RequestScope;
  readonly #written: Promise<WrittenChunk>[] = [];
  readonly #inFlight = new Set<Promise<unknown>>();
  #failure: { readonly error: unknown } | undefined;
  /** The running hash of the whole stream. Undefined if the result can be derived from the hashes of the chunks. */
  #streamHash: Hash | undefined;
  #sizeBytes = 0;

  constructor(options: FileWriterOptions, scope: RequestScope) {
    this.#options = options;
    this.#scope = scope;
  }

  async run(source: AsyncIterable<Uint8Array>): Promise<WrittenBytes> {
    const { chunkSizeBytes } = await this.#options.clusterInfo.get();
    for await (const pieces of cutIntoChunks(source, chunkSizeBytes, this.#options.buffers)) {
      this.#throwIfStopped();
      // A stream that is shorter than one chunk has the same hash as its only chunk, so a separate hash of the stream
      // is started only once a chunk is full.
      if (this.#options.isHashedByCaller !== true && lengthOf(pieces) === chunkSizeBytes)
        this.#streamHash ??= createHash("sha256");
      const { tryReserve } = this.#options;
      const release = tryReserve?.(lengthOf(pieces));
      const over = this.#startChunk(pieces, release);
      if (tryReserve !== undefined && release === undefined) await over;
      while (this.#inFlight.size >= chunksInFlightMax) await Promise.race(this.#inFlight);
    }
    this.#throwIfStopped();
    const chunks = await Promise.all(this.#written);
    return { chunks, sizeBytes: this.#sizeBytes, sha256: this.#hashWhole(chunks) };
  }

  /** Waits for the writes in progress, and then releases every chunk that was written. */
  async abandon(): Promise<void> {
    const settled = await Promise.allSettled(this.#written);
    this.#options.chunks.release(settled.flatMap((one) => (one.status === "fulfilled" ? [one.value] : [])));
  }

  #throwIfStopped(): void {
    throwIfCancelled(this.#scope);
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  /**
   * Starts writing a chunk. The promise resolves when the write has ended. It never rejects: an error is stored in
   * `#failure` instead.
   */
  #startChunk(pieces: readonly Uint8Array[], release: (() => void) | undefined): Promise<void> {
    this.#sizeBytes += lengthOf(pieces);
    const written = this.#writeChunk(pieces).finally(release);
    this.#written.push(written);
    const over = written.then(
      () => void this.#inFlight.delete(over),
      (error: unknown) => {
        this.#failure ??= { error };
        this.#inFlight.delete(over);
      },
    );
    this.#inFlight.add(over);
    return over;
  }

  async #writeChunk(pieces: readonly Uint8Array[]): Promise<WrittenChunk> {
    const { chunks, clusterInfo, buffers } = this.#options;
    const sha256 = await this.#hashChunk(pieces);
    const onUnused = (): void => {
      for (const piece of pieces) buffers.recycle(piece);
    };
    return chunks.write({ pieces, sha256, onUnused }, await clusterInfo.get(), this.#scope);
  }

  /**
   * Returns the hash of a chunk, and adds the chunk to the hash of the whole stream. The stream's hash is updated
   * before the first `await`, so that it receives the chunks in order.
   */
  async #hashChunk(pieces: readonly Uint8Array[]): Promise<Uint8Array> {
    const stream = this.#streamHash;
    // For the first chunk, the hash of the stream so far is the hash of the chunk.
    if (stream !== undefined && this.#written.length === 0) return updated(stream, pieces).copy().digest();
    const inThread = this.#options.machine?.sha256InThread?.(pieces);
    if (stream !== undefined) updated(stream, pieces);
    return (await inThread) ?? sha256Of(pieces);
  }

  #hashWhole(chunks: readonly WrittenChunk[]): Uint8Array {
    if (this.#options.isHashedByCaller === true) return sha256Of(chunks.map(({ sha256 }) => sha256));
    return this.#streamHash?.digest() ?? chunks[0]?.sha256 ?? sha256Of([]);
  }
}

/** Copies a stream into pooled buffers and yields them one chunk at a time. The last chunk may be shorter. */
async function* cutIntoChunks(
  source: AsyncIterable<Uint8Array>,
  chunkSizeBytes: number,
  buffers: BufferPool,
): AsyncGenerator<readonly Uint8Array[]> {
  let pieces: Uint8Array[] = [];
  let buffer: Uint8Array | undefined;
  let filledBytes = 0;
  let missingBytes = chunkSizeBytes;
  for await (const arrived of source) {
    for (let offset = 0; offset < arrived.length;) {
      buffer ??= buffers.take();
      const takenBytes = Math.min(arrived.length - offset, buffer.length - filledBytes, missingBytes);
      buffer.set(arrived.subarray(offset, offset + takenBytes), filledBytes);
      offset += takenBytes;
      filledBytes += takenBytes;
      missingBytes -= takenBytes;
      if (filledBytes < buffer.length && missingBytes > 0) continue;
      pieces.push(buffer.subarray(0, filledBytes));
      [buffer, filledBytes] = [undefined, 0];
      if (missingBytes > 0) continue;
      yield pieces;
      [pieces, missingBytes] = [[], chunkSizeBytes];
    }
  }
  if (buffer !== undefined) pieces.push(buffer.subarray(0, filledBytes));
  if (pieces.length > 0) yield pieces;
}

function sha256Of(pieces: readonly Uint8Array[]): Uint8Array {
  return updated(createHash("sha256"), pieces).digest();
}

function updated(hash: Hash, pieces: readonly Uint8Array[]): Hash {
  for (const piece of pieces) hash.update(piece);
  return hash;
}

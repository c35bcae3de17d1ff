import type { WrittenChunk } from "@holdfast/proto/master/v1/content";
import { isHold, linkAbort, moveHold, pooledBufferBytes, releaseBuffer, takeBuffer } from "@holdfast/runtime";
import { lengthOf } from "./chunk-sender.ts";
import type { ChunkWriter } from "./chunk-writer.ts";
import type { ClusterInfo, ClusterInfoSource } from "./cluster-info.ts";
import type { ContentHasher } from "./content-hasher.ts";
import { throwIfCancelled } from "./request-scope.ts";
import type { RequestScope } from "./request-scope.ts";

/** The maximum number of chunks of one file that are written concurrently. */
const chunksInFlightMax = 4;

/** The result of writing a stream: the chunks that the caller has to commit. */
export interface WrittenBytes {
  /** The chunks in file order. Each has the minimum number of durable replicas. */
  readonly chunks: readonly WrittenChunk[];
  readonly sizeBytes: number;
}

/** The dependencies and settings of `writeBytes`. */
export interface FileWriterOptions {
  readonly chunks: ChunkWriter;
  readonly clusterInfo: ClusterInfoSource;
  /** Receives the chunks in order. Several writes can share a hasher if each begins after the last `onSourceRead`. */
  readonly hasher: ContentHasher;
  /** Called when the source has ended and the hasher has all chunks. The last chunks may not be durable yet. */
  readonly onSourceRead?: () => void;
  /**
   * Reserves memory for a full chunk, so that the next chunk can be filled while this one is being written. Returns a
   * function that releases the memory. If no memory is available it returns undefined, and reading from the source
   * pauses until the chunk has been written.
   */
  readonly tryReserve?: (bytes: number) => (() => void) | undefined;
}

/**
 * Writes a stream as chunks, which the caller then has to commit. Only the chunks being written and the chunk being
 * filled are held in memory, so a slow cluster slows down reading from the source. The source's pieces are
 * released. Throws `cancelled`, and passes on errors from the source and from `ChunkWriter`.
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
  #sizeBytes = 0;

  constructor(options: FileWriterOptions, scope: RequestScope) {
    this.#options = options;
    this.#scope = scope;
  }

  async run(source: AsyncIterable<Uint8Array>): Promise<WrittenBytes> {
    const clusterInfo = await this.#options.clusterInfo.get();
    for await (const pieces of cutIntoChunks(source, clusterInfo.chunkSizeBytes)) {
      this.#throwIfStopped();
      const { tryReserve } = this.#options;
      const release = tryReserve?.(lengthOf(pieces));
      const over = this.#startChunk(pieces, clusterInfo, release);
      if (tryReserve !== undefined && release === undefined) await over;
      while (this.#inFlight.size >= chunksInFlightMax) await Promise.race(this.#inFlight);
    }
    this.#throwIfStopped();
    this.#options.onSourceRead?.();
    return { chunks: await Promise.all(this.#written), sizeBytes: this.#sizeBytes };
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
  #startChunk(
    pieces: readonly Uint8Array[],
    clusterInfo: ClusterInfo,
    release: (() => void) | undefined,
  ): Promise<void> {
    this.#sizeBytes += lengthOf(pieces);
    const written = this.#writeChunk(pieces, clusterInfo).finally(release);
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

  async #writeChunk(pieces: readonly Uint8Array[], clusterInfo: ClusterInfo): Promise<WrittenChunk> {
    const { chunks, hasher } = this.#options;
    // This happens before the first `await`, so that the hasher receives the chunks in order.
    const { checksums, finished } = hasher.addChunk(pieces);
    const [written] = await Promise.all([chunks.write({ pieces, checksums }, clusterInfo, this.#scope), finished]);
    pieces.forEach(releaseBuffer);
    return written;
  }
}

/**
 * Yields a stream one chunk at a time, in pooled buffers. A piece is copied unless it already is a full buffer. The last
 * chunk may be shorter.
 */
async function* cutIntoChunks(
  source: AsyncIterable<Uint8Array>,
  chunkSizeBytes: number,
): AsyncGenerator<readonly Uint8Array[]> {
  let pieces: Uint8Array[] = [];
  let buffer: Uint8Array | undefined;
  let filledBytes = 0;
  let missingBytes = chunkSizeBytes;
  for await (const arrived of source) {
    const { length } = arrived;
    const isKept = buffer === undefined && length === pooledBufferBytes && length <= missingBytes && isHold(arrived);
    for (let offset = 0; offset < length;) {
      buffer ??= isKept ? arrived : takeBuffer(Math.min(pooledBufferBytes, missingBytes));
      const takenBytes = Math.min(length - offset, buffer.length - filledBytes);
      if (!isKept) buffer.set(arrived.subarray(offset, offset + takenBytes), filledBytes);
      offset += takenBytes;
      filledBytes += takenBytes;
      missingBytes -= takenBytes;
      if (filledBytes < buffer.length) continue;
      pieces.push(buffer);
      [buffer, filledBytes] = [undefined, 0];
      if (missingBytes > 0) continue;
      yield pieces;
      [pieces, missingBytes] = [[], chunkSizeBytes];
    }
    if (!isKept) releaseBuffer(arrived);
  }
  if (buffer !== undefined) pieces.push(moveHold(buffer, buffer.subarray(0, filledBytes)));
  if (pieces.length > 0) yield pieces;
}

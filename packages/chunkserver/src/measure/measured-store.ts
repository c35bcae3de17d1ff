import type { Clock } from "@holdfast/runtime";
import type {
  BucketPart,
  CheckDepth,
  CheckedInfo,
  ChunkKey,
  ChunkRange,
  ChunkStore,
  ChunkWrite,
  HeldChunk,
  NewChunk,
  LocatedChunk,
  RecordedChecksums,
  StoreStatus,
} from "../store/chunk-store.ts";
import type { LatencyMeter } from "./latency-meter.ts";

interface MeasuredStoreOptions {
  readonly meter: LatencyMeter;
  readonly clock: Clock;
  /**
   * Whether latency is measured as well as the number of bytes. The default is true. It is false for replication
   * between nodes.
   */
  readonly isTimed?: boolean;
}

/**
 * Measures the reads and writes of a store. For a write only the time spent waiting for the disk counts, so that a
 * slow client does not make the node look slow.
 */
export class MeasuredStore implements ChunkStore {
  readonly #store: ChunkStore;
  readonly #meter: LatencyMeter;
  readonly #clock: Clock;
  readonly #isTimed: boolean;

  constructor(store: ChunkStore, { meter, clock, isTimed = true }: MeasuredStoreOptions) {
    this.#store = store;
    this.#meter = meter;
    this.#clock = clock;
    this.#isTimed = isTimed;
  }

  async beginWrite(chunk: NewChunk): Promise<ChunkWrite> {
    const write = await this.#store.beginWrite(chunk);
    const meter = this.#meter;
    const isTimed = this.#isTimed;
    let waitedMs = 0;
    const timed = async <T>(step: () => Promise<T>): Promise<T> => {
      const beganMs = this.#clock.monotonicMs();
      try {
        return await meter.whileBusy(step);
      } finally {
        waitedMs += this.#clock.monotonicMs() - beganMs;
      }
    };
    return {
      async append(bytes) {
        await timed(() => write.append(bytes));
        meter.addWrittenBytes(bytes.length);
      },
      async commit(checksums) {
        await timed(() => write.commit(checksums));
        if (isTimed) meter.noteWrite(waitedMs);
      },
      abort: () => write.abort(),
    };
  }

  async *read(range: ChunkRange): AsyncGenerator<Uint8Array, void, undefined> {
    const beganMs = this.#clock.monotonicMs();
    const pieces = this.#store.read(range)[Symbol.asyncIterator]();
    const timed: AsyncIterableIterator<Uint8Array> = {
      [Symbol.asyncIterator]: () => timed,
      next: () => this.#meter.whileBusy(() => pieces.next()),
      return: async () => (await pieces.return?.()) ?? { done: true, value: undefined },
    };
    let isFirst = true;
    for await (const piece of timed) {
      if (isFirst && this.#isTimed) this.#meter.noteRead(this.#clock.monotonicMs() - beganMs);
      isFirst = false;
      this.#meter.addReadBytes(piece.length);
      yield piece;
    }
  }

  async readUnverified(range: ChunkRange): Promise<Uint8Array> {
    const beganMs = this.#clock.monotonicMs();
    const bytes = await this.#meter.whileBusy(() => this.#store.readUnverified(range));
    if (this.#isTimed) this.#meter.noteRead(this.#clock.monotonicMs() - beganMs);
    this.#meter.addReadBytes(bytes.length);
    return bytes;
  }

  readQuarantined(range: ChunkRange): AsyncIterable<Uint8Array> {
    return this.#store.readQuarantined(range);
  }

  /** Counts as a read, because the caller then reads the file directly. The caller records the number of bytes. */
  async locate(key: ChunkKey): Promise<LocatedChunk> {
    const beganMs = this.#clock.monotonicMs();
    const located = await this.#store.locate(key);
    if (this.#isTimed) this.#meter.noteRead(this.#clock.monotonicMs() - beganMs);
    return located;
  }

  info(key: ChunkKey): Promise<CheckedInfo | undefined> {
    return this.#store.info(key);
  }

  has(key: ChunkKey): boolean {
    return this.#store.has(key);
  }

  verify(key: ChunkKey, recorded?: RecordedChecksums): Promise<boolean> {
    return this.#meter.whileBusy(() => this.#store.verify(key, recorded));
  }

  checkFiles(depth: CheckDepth): Promise<void> {
    return this.#store.checkFiles(depth);
  }

  trim(key: ChunkKey, term: number, skipsTrash?: boolean): Promise<void> {
    return this.#store.trim(key, term, skipsTrash);
  }

  listTrash(): IterableIterator<HeldChunk> {
    return this.#store.listTrash();
  }

  restore(key: ChunkKey): Promise<void> {
    return this.#store.restore(key);
  }

  bucketDigests(): readonly number[] {
    return this.#store.bucketDigests();
  }

  listBucket(bucket: number, part?: BucketPart): IterableIterator<HeldChunk> {
    return this.#store.listBucket(bucket, part);
  }

  status(): StoreStatus {
    return this.#store.status();
  }

  close(): Promise<void> {
    return this.#store.close();
  }
}

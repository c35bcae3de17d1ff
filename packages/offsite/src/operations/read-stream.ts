import { HoldfastError, must, toHex } from "@holdfast/base";
import { createCache } from "@holdfast/runtime";
import { idBytes } from "../format/cipher.ts";
import type { PartKind } from "../format/names.ts";
import { readParts, readSnapshotFile, type SnapshotFile } from "../format/snapshot-files.ts";
import type { RepositoryContext } from "./context.ts";
import { readById } from "./read-chunks.ts";

/** This many blocks are read together, which is about 8 MiB. */
const batchIds = 2048;
const cachedBlocksMax = 8192;

type Stream = AsyncIterable<Uint8Array>;

/**
 * Reads the streams of snapshots. It caches blocks, because snapshots share most of them, so use a new reader for each
 * operation. Its methods throw `dataLoss`, or `notFound` if the snapshot has been deleted in the meantime.
 */
export class StreamReader {
  readonly #context: RepositoryContext;
  readonly #cache = createCache<string, Uint8Array>({ sizeMax: cachedBlocksMax });

  constructor(context: RepositoryContext) {
    this.#context = context;
  }

  /** Level 0 is the stream itself, and each higher level lists the blocks of the level below it. */
  async *read(file: SnapshotFile, kind: PartKind, level = 0): Stream {
    if (level === file.depths[kind]) return yield* readParts(this.#context.store, file, kind);
    const isList = kind === "chunks" || level > 0;
    for await (const ids of batchesOf(this.read(file, kind, level + 1)))
      yield* await this.#readBlocks(file, ids, isList);
  }

  /** Calls `visit` with the id of everything that a snapshot needs from objects: its blocks and its chunks. */
  async forEachNeeded(file: SnapshotFile, visit: (id: Uint8Array, isBlock: boolean) => void): Promise<void> {
    for (const kind of ["metadata", "chunks"] as const) {
      for (let level = kind === "chunks" ? 0 : 1; level <= file.depths[kind]; level++) {
        for await (const ids of batchesOf(this.read(file, kind, level))) {
          for (const id of ids) visit(id, level > 0);
          if (ids.length === batchIds) await this.#context.store.pause();
        }
      }
    }
  }

  async #readBlocks({ snapshot }: SnapshotFile, ids: readonly Uint8Array[], isList: boolean): Promise<Uint8Array[]> {
    const blocks = ids.map((id) => ({ id, bytes: this.#cache.get(toHex(id)) }));
    const uncached = blocks.filter(({ bytes }) => bytes === undefined);
    for await (const { chunk: block, bytes, error } of readById(this.#context, uncached, ({ id }) => id)) {
      if (error !== undefined) {
        await readSnapshotFile(this.#context.store, snapshot.id);
        throw new HoldfastError("dataLoss", `The metadata of snapshot ${snapshot.id} is incomplete. ${error.message}`);
      }
      block.bytes = bytes;
      if (isList) this.#cache.set(toHex(block.id), bytes);
    }
    return blocks.map(({ bytes }) => must(bytes, "every block has a result"));
  }
}

async function* batchesOf(list: Stream): AsyncGenerator<Uint8Array[]> {
  const ids: Uint8Array[] = [];
  for await (const bytes of list)
    for (let at = 0; at < bytes.length; at += idBytes)
      if (ids.push(bytes.subarray(at, at + idBytes)) === batchIds) yield ids.splice(0);
  yield ids;
}

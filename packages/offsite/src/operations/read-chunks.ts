import { freeBytes, HoldfastError, mebibyte, must } from "@holdfast/base";
import { mapAhead } from "@holdfast/runtime";
import type { ChunkCopy, StoredObject } from "../chunk-index/chunk-index.ts";
import { objectName } from "../format/names.ts";
import { decryptChunk } from "../format/object.ts";
import type { Store, Unreadable } from "../format/store.ts";
import type { ChunkIdentity, ChunkResult } from "../repository.ts";
import type { RepositoryContext } from "./context.ts";

/** Neighbouring chunks are read with one request of up to this size, unless a single chunk is larger. */
const rangeBytesMax = 8 * mebibyte;
/** Reading this many unwanted bytes is cheaper than another request. */
const gapBytesMax = 256 * 1024;
const rangesMax = 4;

/** Chunks of one object, in the order in which it stores them. */
interface Range {
  readonly object: StoredObject;
  readonly offsetBytes: number;
  readonly copies: ChunkCopy[];
  endBytes: number;
}

/** Reads and decrypts copies in the order in which the target stores them. `copies` must not contain duplicates. */
export async function* readCopies(
  { store, inventory }: RepositoryContext,
  copies: readonly ChunkCopy[],
): AsyncGenerator<{ readonly copy: ChunkCopy; readonly content: Uint8Array | Unreadable }> {
  const reads = mapAhead(rangesOf(copies), rangesMax, async (range) => ({
    range,
    stored: await readRange(store, range),
  }));
  for await (const { range, stored } of reads) {
    const fileKey = store.key.fileKey(objectName(range.object.id));
    for (const [at, copy] of range.copies.entries()) {
      const bytes = must(stored[at], "every copy in a range has been read");
      const content = typeof bytes === "string" ? bytes : decryptChunk(fileKey, inventory.index.chunkIdOf(copy), bytes);
      yield { copy, content: content ?? "damaged" };
    }
    for (const bytes of stored) if (typeof bytes !== "string") freeBytes(bytes);
  }
}

function rangesOf(copies: readonly ChunkCopy[]): Range[] {
  const ranges: Range[] = [];
  for (const copy of copies.toSorted((left, right) => left.entry - right.entry)) {
    const { object, offsetBytes } = copy;
    const [last, endBytes] = [ranges.at(-1), offsetBytes + copy.lengthBytes];
    const isNear = last?.object === object && offsetBytes - last.endBytes <= gapBytesMax;
    if (isNear && endBytes - last.offsetBytes <= rangeBytesMax) {
      last.copies.push(copy);
      last.endBytes = endBytes;
    } else ranges.push({ object, offsetBytes, endBytes, copies: [copy] });
  }
  return ranges;
}

/** Returns the stored bytes of each copy in a range. */
async function readRange(store: Store, range: Range): Promise<(Uint8Array | Unreadable)[]> {
  const { object, offsetBytes, endBytes, copies } = range;
  const name = objectName(object.id);
  const bytes = await store.get(name, { offsetBytes, lengthBytes: endBytes - offsetBytes });
  const stored: (Uint8Array | Unreadable)[] = [];
  for (const copy of copies) {
    const start = copy.offsetBytes - offsetBytes;
    if (typeof bytes !== "string") stored.push(bytes.subarray(start, start + copy.lengthBytes));
    // A bad sector fails the whole request, but affects only one of its chunks.
    else stored.push(bytes === "damaged" && copies.length > 1 ? await store.get(name, copy) : bytes);
  }
  return stored;
}

interface Request<Chunk> {
  readonly chunk: Chunk;
  readonly id: Uint8Array;
  /** The copies that have failed, most recent first. */
  readonly failures: readonly { readonly copy: ChunkCopy; readonly reason: Unreadable }[];
}

/** Implements `Repository.readChunks`. */
export function readChunks<Chunk extends ChunkIdentity>(
  context: RepositoryContext,
  chunks: Iterable<Chunk>,
): AsyncGenerator<ChunkResult<Chunk>> {
  return readById(context, chunks, (chunk) => context.store.key.chunkId(chunk));
}

/** Reads chunks or blocks. Each round tries the best untried copy of every one that is still wanted. */
export async function* readById<Chunk>(
  context: RepositoryContext,
  chunks: Iterable<Chunk>,
  idOf: (chunk: Chunk) => Uint8Array,
): AsyncGenerator<ChunkResult<Chunk>> {
  const { store, inventory } = context;
  const untriedCopyOf = ({ id, failures }: Request<Chunk>) =>
    inventory.index.copiesOf(id).find(({ entry }) => failures.every(({ copy }) => copy.entry !== entry));
  let requests = Array.from(chunks, (chunk): Request<Chunk> => ({ chunk, id: idOf(chunk), failures: [] }));
  while (requests.length > 0) {
    // The second refresh finds objects that a prune has written while the first one was listing the target.
    for (let attempt = 0; attempt < 2 && !requests.every(untriedCopyOf); attempt++) await inventory.refreshIfStale();
    const byEntry = new Map<number, { readonly copy: ChunkCopy; readonly requests: Request<Chunk>[] }>();
    const exhausted: Request<Chunk>[] = [];
    for (const request of requests) {
      const copy = untriedCopyOf(request);
      if (copy === undefined) exhausted.push(request);
      else if (byEntry.has(copy.entry)) byEntry.get(copy.entry)?.requests.push(request);
      else byEntry.set(copy.entry, { copy, requests: [request] });
    }
    for (const request of exhausted) yield { chunk: request.chunk, error: lostError(store, request) };
    requests = [];
    const copies = Array.from(byEntry.values(), ({ copy }) => copy);
    for await (const { copy, content } of readCopies(context, copies)) {
      inventory.isStale ||= content === "missing";
      const answered = byEntry.get(copy.entry)?.requests ?? [];
      for (const request of answered) {
        if (typeof content === "string")
          requests.push({ ...request, failures: [{ copy, reason: content }, ...request.failures] });
        else yield { chunk: request.chunk, bytes: request === answered.at(-1) ? content : content.slice() };
      }
    }
  }
}

function lostError(store: Store, { failures: [failure] }: Request<unknown>): HoldfastError {
  if (failure !== undefined)
    return store.unreadableError(objectName(failure.copy.object.id), failure.reason, "It held a part of this data.");
  return new HoldfastError(
    "dataLoss",
    `The backup in ${store.options.target.description} does not contain this data. The file that held it is missing or damaged, or the cluster had already lost the data.`,
  );
}

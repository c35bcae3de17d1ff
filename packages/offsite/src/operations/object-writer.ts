import { handledElsewhere, toHex } from "@holdfast/base";
import type { ChunkIndex, StoredObject } from "../chunk-index/chunk-index.ts";
import { objectName, randomId } from "../format/names.ts";
import { encodeObject, encryptChunk, entriesMax, type ChunkContent, type EncryptedChunk } from "../format/object.ts";
import type { Store } from "../format/store.ts";

/** The number of objects that are uploaded while the next one is filled. */
const uploadsMax = 2;

interface OpenObject {
  readonly id: string;
  readonly fileKey: Uint8Array;
  readonly chunks: EncryptedChunk[];
  lengthBytes: number;
}

/** Packs chunks into objects, uploads these in the background, and adds them to the index. */
export class ObjectWriter {
  readonly written: StoredObject[] = [];
  readonly #store: Store;
  readonly #index: ChunkIndex;
  readonly #objectBytes: number;
  /** The chunks that have been added but are not in the index yet. */
  readonly #pendingIds = new Set<string>();
  /** A failed upload stays in this set, so that every later call fails too. */
  readonly #uploads = new Set<Promise<void>>();
  #open: OpenObject | undefined;

  constructor(store: Store, index: ChunkIndex, objectBytes: number) {
    this.#store = store;
    this.#index = index;
    this.#objectBytes = objectBytes;
  }

  isPending(chunkId: Uint8Array): boolean {
    return this.#pendingIds.has(toHex(chunkId));
  }

  /** Adds a chunk, and waits if too many uploads are running. Throws the error of an earlier upload. */
  async add(chunkId: Uint8Array, content: ChunkContent): Promise<void> {
    const open = (this.#open ??= this.#begin());
    const chunk = encryptChunk(open.fileKey, chunkId, content);
    open.chunks.push(chunk);
    open.lengthBytes += chunk.lengthBytes;
    this.#pendingIds.add(toHex(chunkId));
    if (open.lengthBytes >= this.#objectBytes || open.chunks.length === entriesMax) await this.#startUpload();
  }

  /** Uploads the incomplete last object, and waits until all objects are durable. */
  async flush(): Promise<void> {
    await this.#startUpload();
    await Promise.all(this.#uploads);
  }

  /** Waits until no upload is running. It never throws. */
  async settle(): Promise<void> {
    await Promise.allSettled(this.#uploads);
  }

  #begin(): OpenObject {
    const id = randomId(this.#store.ports.random);
    return { id, fileKey: this.#store.key.fileKey(objectName(id)), chunks: [], lengthBytes: 0 };
  }

  async #startUpload(): Promise<void> {
    if (this.#open === undefined) return;
    // This reports a failed upload even if there is room for another one.
    await Promise.race([...this.#uploads, Promise.resolve()]);
    while (this.#uploads.size >= uploadsMax) await Promise.race(this.#uploads);
    const upload: Promise<void> = this.#upload(this.#open).then(() => void this.#uploads.delete(upload));
    upload.catch(handledElsewhere);
    this.#uploads.add(upload);
    this.#open = undefined;
  }

  async #upload({ id, fileKey, chunks }: OpenObject): Promise<void> {
    const { entries, pieces } = encodeObject(fileKey, chunks, this.#store.ports.random);
    this.written.push(this.#index.add(id, await this.#store.put(objectName(id), pieces), entries));
    for (const chunk of chunks) this.#pendingIds.delete(toHex(chunk.id));
  }
}

/** The files of a snapshot: its description, and the parts of its metadata and of its list of chunks. */
import { HoldfastError, mebibyte } from "@holdfast/base";
import { mapAhead } from "@holdfast/runtime";
import { compareSnapshots, type Snapshot } from "../core/snapshot.ts";
import { requestAll } from "../request-all.ts";
import { idOfName, partName, snapshotName, type PartKind } from "./names.ts";
import type { Store } from "./store.ts";

/** The content of each part except the last. It is a multiple of the size of a chunk id. */
const partContentBytes = 8 * mebibyte;

/** The content of a snapshot's own file. */
export interface SnapshotFile {
  readonly snapshot: Snapshot;
  /** The size of each part on the target. */
  readonly partBytes: Readonly<Record<PartKind, readonly number[]>>;
}

/** Reads the files of all snapshots, oldest first. */
export async function readSnapshotFiles(store: Store): Promise<{ files: SnapshotFile[]; damagedIds: string[] }> {
  const listed = await store.list("snapshots");
  const contents = await requestAll(listed, ({ name }) => store.getJson<SnapshotFile>(name));
  return {
    files: contents
      .filter((content) => typeof content !== "string")
      .sort((left, right) => compareSnapshots(left.snapshot, right.snapshot)),
    damagedIds: listed.filter((_, at) => contents[at] === "damaged").map(({ id }) => id),
  };
}

/** Returns the error for a snapshot id that the target does not have. */
export function noSuchSnapshot(store: Store, snapshotId: string): HoldfastError {
  const message = `The backup in ${store.options.target.description} has no snapshot ${snapshotId}. It may have expired.`;
  return new HoldfastError("notFound", message);
}

/** Throws `notFound` or `dataLoss`. */
export async function readSnapshotFile(store: Store, snapshotId: string): Promise<SnapshotFile> {
  const name = snapshotName(snapshotId);
  const file = idOfName("snapshots", name) === undefined ? "missing" : await store.getJson<SnapshotFile>(name);
  if (file === "missing") throw noSuchSnapshot(store, snapshotId);
  if (file === "damaged") throw store.unreadableError(name, file, unusable);
  return file;
}

const unusable = "This snapshot cannot be restored, but the others may be intact.";

/** Reads one part. Throws `dataLoss`, or `notFound` if the whole snapshot has been deleted in the meantime. */
export async function readPart(store: Store, snapshotId: string, kind: PartKind, number: number): Promise<Uint8Array> {
  const name = partName(snapshotId, kind, number);
  const content = await store.getEncrypted(name);
  if (typeof content !== "string") return content;
  await readSnapshotFile(store, snapshotId);
  const consequence = kind === "metadata" ? unusable : "This snapshot can still be restored, but not verified.";
  throw store.unreadableError(name, content, consequence);
}

/** Streams the content of a snapshot's parts. Throws like `readPart`. */
export function readParts(
  store: Store,
  { snapshot, partBytes }: SnapshotFile,
  kind: PartKind,
): AsyncGenerator<Uint8Array> {
  return mapAhead(partBytes[kind].keys(), 2, (number) => readPart(store, snapshot.id, kind, number));
}

/** Splits a stream into parts and uploads them. Wait for each call before making the next. */
export class PartWriter {
  /** The size on the target of each part so far. */
  readonly partBytes: number[] = [];
  contentBytes = 0;
  readonly #store: Store;
  readonly #nameOf: (number: number) => string;
  #buffer = new Uint8Array(64 * 1024);
  #usedBytes = 0;

  constructor(store: Store, snapshotId: string, kind: PartKind) {
    this.#store = store;
    this.#nameOf = (number) => partName(snapshotId, kind, number);
  }

  get names(): string[] {
    return this.partBytes.map((_, number) => this.#nameOf(number));
  }

  /** The bytes are copied, so the caller may reuse them afterwards. */
  async write(bytes: Uint8Array): Promise<void> {
    this.contentBytes += bytes.length;
    for (let rest = bytes; rest.length > 0;) {
      const slice = rest.subarray(0, partContentBytes - this.#usedBytes);
      rest = rest.subarray(slice.length);
      if (this.#usedBytes + slice.length > this.#buffer.length) {
        const whole = new Uint8Array(partContentBytes);
        whole.set(this.#buffer);
        this.#buffer = whole;
      }
      this.#buffer.set(slice, this.#usedBytes);
      this.#usedBytes += slice.length;
      if (this.#usedBytes === partContentBytes) await this.flush();
    }
  }

  /** Uploads the incomplete last part. */
  async flush(): Promise<void> {
    if (this.#usedBytes === 0) return;
    const content = this.#buffer.subarray(0, this.#usedBytes);
    this.partBytes.push(await this.#store.putEncrypted(this.#nameOf(this.partBytes.length), content));
    this.#usedBytes = 0;
  }
}

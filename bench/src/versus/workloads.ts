import { randomBytes, randomInt } from "node:crypto";
import { makeTree } from "../files/real-input.ts";
import { Connection } from "./connection.ts";
import { deepFolder, type Store, type StoredFile } from "./store.ts";

/** One operation of a client. It rejects if the response is wrong. */
export type Operation = (connection: Connection) => Promise<unknown>;

/** A row of the tables. */
export interface Workload<Subject = Store> {
  readonly what: string;
  readonly unit: "files" | "folders" | "pages" | "keys" | "MB";
  readonly unitsPerOperation: number;
  readonly clientCount: number;
  /** How long each client repeats its operation in a round. With 0, it runs the operation once. */
  readonly roundMs: number;
  readonly roundCount: number;
  /** The number of warm-up rounds, which are not measured. */
  readonly warmUpCount: number;
  /** The ratio to reach against the faster peer. */
  readonly goal?: number;
  /** If set, the goal is measured only against the peer with this name. */
  readonly peer?: string;
  /** The target ratio against commit 4a71fd04 when roles run in separate processes. The default is 1. */
  readonly goalApart?: number;
  /** The other stores do not support this operation. */
  readonly isHoldfastOnly?: boolean;
  /** Stores what the operation needs. */
  prepare(store: Subject): Operation | Promise<Operation>;
}

const smallBytes = 16_384;
const photoBytes = 3_000_000;
const mebibyte = 2 ** 20;
const noise = randomBytes(32 * mebibyte);

/**
 * Returns all workloads in the order in which they run. A `scale` below 1 shortens the rounds and shrinks the test
 * data, so results are comparable only if `scale` is 1. Local files are created under `treePath`.
 */
export function workloads(scale: number, treePath: string): readonly Workload[] {
  const scaled = (count: number): number => Math.ceil(count * scale);
  const largeBytes = scaled(512) * mebibyte;
  const smallFiles = perStore((store: Store) => storeFiles(store, deepFolder, scaled(2000), smallBytes));
  const photos = perStore((store: Store) => storeFiles(store, "", scaled(40), photoBytes));
  const largeFiles = new Map<Store, StoredFile>();
  const uploadLarge = (store: Store) => async (connection: Connection) => {
    const file = await store.upload(connection, "", newName(), newContent(largeBytes));
    largeFiles.set(store, file);
    return file;
  };
  let tree: Promise<number> | undefined;

  // The speed of a shared machine drifts by a third within a minute, so rounds are short.
  const many = {
    unit: "files",
    unitsPerOperation: 1,
    clientCount: 16,
    roundMs: scaled(600),
    roundCount: 5,
    warmUpCount: 2,
  } as const;
  const alone = { ...many, clientCount: 1, warmUpCount: 1 };
  const photo = {
    ...alone,
    unit: "MB",
    unitsPerOperation: photoBytes / 1e6,
    clientCount: 4,
    roundMs: scaled(800),
  } as const;
  const large = { unit: "MB", unitsPerOperation: largeBytes / 1e6, clientCount: 1, roundMs: 0, roundCount: 3 } as const;
  const downloadSmall = async (store: Store) => downloading(store, await smallFiles(store), smallBytes);
  // MinIO uses parity, so it writes only two thirds as many bytes as three replicas need.
  const likeForLike = { goal: 1.1, peer: "SeaweedFS" };
  return [
    { ...many, what: "16 KiB down, 16 clients", goal: 1.3, goalApart: 2.5, warmUpCount: 3, prepare: downloadSmall },
    { ...alone, what: "16 KiB down, one client", goal: 1.3, goalApart: 2.5, prepare: downloadSmall },
    {
      ...many,
      what: "lookups by path, 16 clients",
      goalApart: 2.5,
      async prepare(store) {
        const next = inRandomOrder(await smallFiles(store));
        return async (connection) => expectSame(await store.lookUp(connection, next()), smallBytes);
      },
    },
    { ...many, what: "16 KiB up, 16 clients", goal: 1.3, prepare: uploading(smallBytes) },
    { ...alone, what: "16 KiB up, one client", goal: 0.8, prepare: uploading(smallBytes) },
    { ...many, what: "empty files up, 16 clients", warmUpCount: 1, prepare: uploading(0) },
    {
      ...photo,
      what: "3 MB down, 4 clients",
      goal: 1.1,
      prepare: async (store) => downloading(store, await photos(store), photoBytes),
    },
    { ...photo, ...likeForLike, what: "3 MB up, 4 clients", prepare: uploading(photoBytes) },
    { ...large, ...likeForLike, what: "512 MiB up", warmUpCount: 0, prepare: uploadLarge },
    {
      ...large,
      what: "512 MiB down",
      goal: 0.9,
      // If a store reads from its three replicas in rotation, three downloads are needed to load every replica into the
      // page cache.
      warmUpCount: 3,
      async prepare(store) {
        using connection = await Connection.open(store.origin);
        return downloading(store, [largeFiles.get(store) ?? (await uploadLarge(store)(connection))], largeBytes);
      },
    },
    {
      ...many,
      what: "new folders, 16 clients",
      unit: "folders",
      warmUpCount: 1,
      isHoldfastOnly: true,
      prepare: (store) => async (connection) => store.createFolder?.(connection, newName()),
    },
    {
      ...many,
      what: "listings of 200 entries, 4 clients",
      unit: "pages",
      clientCount: 4,
      isHoldfastOnly: true,
      async prepare(store) {
        const { length } = await smallFiles(store);
        const pageLength = Math.min(200, length);
        return async (connection) =>
          expectSame(await store.listPage?.(connection, randomInt(length - pageLength + 1)), pageLength);
      },
    },
    {
      ...large,
      what: "put -r of real files up to 128 KiB",
      unit: "files",
      unitsPerOperation: scaled(2500),
      warmUpCount: 0,
      isHoldfastOnly: true,
      async prepare(store) {
        expectSame(await (tree ??= makeTree(treePath, scaled(2500), 128 * 1024)), scaled(2500));
        return async (connection) => {
          const name = newName();
          await store.createFolder?.(connection, name);
          await store.putTree?.(treePath, name);
        };
      },
    },
  ];
}

function uploading(sizeBytes: number): Workload["prepare"] {
  return (store) => (connection) => store.upload(connection, "", newName(), newContent(sizeBytes));
}

function downloading(store: Store, files: readonly StoredFile[], sizeBytes: number): Operation {
  const next = inRandomOrder(files);
  return async (connection) => expectSame((await store.download(connection, next())).sizeBytes, sizeBytes);
}

/** Uploads files, then downloads each and compares its bytes, which also warms the store's caches. */
async function storeFiles(
  store: Store,
  folder: string,
  count: number,
  sizeBytes: number,
): Promise<readonly StoredFile[]> {
  let startedCount = 0;
  const runClient = async (): Promise<readonly StoredFile[]> => {
    using connection = await Connection.open(store.origin);
    const contents = new Map<StoredFile, readonly Uint8Array[]>();
    while (startedCount++ < count) {
      const content = newContent(sizeBytes);
      contents.set(await store.upload(connection, folder, newName(), content), content);
    }
    for (const [file, content] of contents)
      if (!(await store.download(connection, file, true)).body.equals(Buffer.concat(content)))
        throw new Error(`${store.name} gave other bytes for ${file.path}`);
    return [...contents.keys()];
  };
  return (await Promise.all(Array.from({ length: sizeBytes > mebibyte ? 4 : 16 }, runClient))).flat();
}

/** Returns unique, incompressible content for a file, using almost none of the client's processor time. */
export function newContent(sizeBytes: number): readonly Uint8Array[] {
  return Array.from({ length: Math.ceil(sizeBytes / mebibyte) }, (_, position) => {
    const start = randomInt(noise.length - mebibyte);
    return noise.subarray(start, start + Math.min(mebibyte, sizeBytes - position * mebibyte));
  });
}

/** A random name for a file. */
export function newName(): string {
  return `${randomInt(2 ** 47).toString(36)}.bin`;
}

/** Returns every file once before repeating any, in an order that does not follow their position on disk. */
function inRandomOrder(files: readonly StoredFile[]): () => StoredFile {
  // Sorting by path shuffles the files, because their names are random.
  const shuffled = files.toSorted((left, right) => (left.path < right.path ? -1 : 1));
  let position = 0;
  return () => shuffled[position++ % shuffled.length] as StoredFile;
}

/** Creates a value once for each store, and caches it. */
export function perStore<Subject, Value>(make: (store: Subject) => Value): (store: Subject) => Value {
  const made = new Map<Subject, Value>();
  return (store) => made.get(store) ?? (made.set(store, make(store)).get(store) as Value);
}

/** Throws unless the value is the expected one. */
export function expectSame<Value extends number | string>(found: Value | undefined, wanted: Value): void {
  if (found !== wanted) throw new Error(`expected ${wanted}, but got ${found}`);
}

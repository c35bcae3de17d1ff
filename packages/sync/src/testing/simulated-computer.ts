import { HoldfastError } from "@holdfast/base";
import type { NodeRow } from "../core/trees.ts";
import { SyncEngine, type PassResult, type SyncStep } from "../engine.ts";
import { changedMeanwhile } from "../operations.ts";
import type { DiskItem, LocalFile, RemoteItem, ServerPosition, SyncDisk, SyncServer } from "../ports.ts";
import { MemoryTree, textOf, type Item } from "./memory-tree.ts";

/** The server that all computers of a test share. */
export class SimulatedServer extends MemoryTree {
  epoch = 1;
}

/** A computer with a disk in memory, on which the real engine runs. */
export class SimulatedComputer {
  readonly disk: MemoryTree;
  readonly steps: SyncStep[] = [];
  /** Called before every call to the disk or the server, and again before the server answers. It may throw. */
  onCall: (port: "disk" | "server") => void = () => undefined;
  answer: "confirm" | "restore" | undefined;
  isIgnored: (path: string) => boolean = () => false;
  readonly unreadableIds = new Set<number>();
  readonly #server: SimulatedServer;
  readonly #fold: (name: string) => string;
  readonly #rows = new Map<number, NodeRow>();
  #position: ServerPosition | undefined;
  #engine: SyncEngine | undefined;
  #changed = new Set<string>();
  #nowMs = 1e9;

  constructor(server: SimulatedServer, { ignoresCase = false } = {}) {
    this.#server = server;
    this.#fold = ignoresCase ? (name) => name.toLowerCase() : (name) => name;
    this.disk = new MemoryTree(this.#fold);
    this.disk.create(this.disk.root, ".holdfast");
    this.disk.onChange = ({ id }) => void this.#changed.add(String(id));
  }

  /** Ends the engine. The next pass starts from the stored state. */
  restart({ losesState = false } = {}): void {
    this.#engine = undefined;
    if (!losesState) return;
    this.#rows.clear();
    this.#position = undefined;
  }

  async runPass(afterMs = 0): Promise<PassResult> {
    const changed = this.#engine === undefined ? "all" : this.#changed;
    this.#changed = new Set();
    this.#nowMs += afterMs;
    this.#engine ??= this.#start();
    return this.#engine.runPass(changed);
  }

  /** Runs passes until nothing but stuck items and held deletions remains. */
  async sync(): Promise<PassResult["status"]> {
    for (let [count, afterMs] = [0, 0]; count < 50; count++) {
      const { status, continuesInMs } = await this.runPass(afterMs);
      if (continuesInMs === undefined && this.#changed.size === 0) return status;
      afterMs = continuesInMs ?? 0;
    }
    throw new Error("The sync does not end.");
  }

  #start(): SyncEngine {
    const state = {
      load: () => ({ position: this.#position, rows: this.#rows.values() }),
      save: (position: ServerPosition | undefined, rows: readonly NodeRow[]) => {
        this.onCall("disk");
        this.#position = position;
        for (const row of rows) this.#rows.set(row.id, row);
      },
      requirePresent: () => undefined,
    };
    const clock = { wallMs: () => this.#nowMs, monotonicMs: () => this.#nowMs };
    const names = { isIgnored: (path: string) => this.isIgnored(path), conflictLabel: () => "test" };
    return new SyncEngine(
      { disk: this.#diskPort(), server: this.#serverPort(), state, clock, ...names },
      { onDone: (step) => void this.steps.push(step), answerHeld: () => this.answer },
      new AbortController().signal,
    );
  }

  #read(path: string, identity?: string): Item {
    this.onCall("disk");
    const item = this.disk.find(path);
    if (item === undefined || (identity ?? `${item.id}`) !== `${item.id}`)
      throw new HoldfastError("notFound", `${path} does not exist.`);
    if (this.unreadableIds.has(item.id)) throw new HoldfastError("denied", `${path} cannot be read.`);
    return item;
  }

  #placeOf(path: string): [Item | undefined, string] {
    const slash = path.lastIndexOf("/");
    return [this.disk.find(path.slice(0, Math.max(0, slash))), path.slice(slash + 1)];
  }

  #diskPort(): SyncDisk {
    const { disk } = this;
    return {
      foldName: this.#fold,
      diskNameOf: (name) => name,
      stat: (path) => {
        this.onCall("disk");
        const item = disk.find(path);
        return item && diskItemOf(item);
      },
      list: (path, identity) => [...(this.#read(path, identity).children?.values() ?? [])].map(diskItemOf),
      hash: async (path, identity) => textOf(this.#read(path, identity)) ?? "",
      createFolder: (path) => void disk.create(...this.#placeOf(path)),
      move: (fromPath, toPath) => disk.move(this.#read(fromPath), ...this.#placeOf(toPath)),
      erase: (path) => [disk.find(path)].forEach((item) => item && disk.remove(item)),
      flush: async () => undefined,
    };
  }

  #serverPort(): SyncServer {
    const server = this.#server;
    const call = async <T>(work: () => T): Promise<T> => {
      await Promise.resolve();
      this.onCall("server");
      const result = work();
      await Promise.resolve();
      this.onCall("server");
      return result;
    };
    const entryOf = ({ identity }: RemoteItem): Item => {
      const item = server.withId(identity);
      if (item === undefined) throw new HoldfastError("notFound", "The entry does not exist.");
      return item;
    };
    const unchanged = (item: RemoteItem, { byTag = false } = {}): Item => {
      const now = remoteItemOf(entryOf(item));
      if (now.revision !== item.revision || (byTag && now.tag !== item.tag)) throw changedMeanwhile();
      return entryOf(item);
    };
    const readFile = ({ path, stamp }: LocalFile): string => {
      const item = this.#read(path);
      if (diskItemOf(item).stamp !== stamp) throw changedMeanwhile();
      return textOf(item) ?? "";
    };
    return {
      readRoot: () =>
        call(() => ({
          ...remoteItemOf(server.root),
          epoch: `${server.epoch}`,
          treeRevision: server.root.treeRevision,
        })),
      list: (folder) => call(() => [...(entryOf(folder).children?.values() ?? [])].map(remoteItemOf)),
      contains: (entryId) => call(() => server.withId(entryId) !== undefined),
      createFolder: ({ parent, name }) => call(() => remoteItemOf(server.create(entryOf(parent), name))),
      move: (item, { parent, name }) =>
        call(() => {
          server.move(unchanged(item), entryOf(parent), name);
          return remoteItemOf(entryOf(item));
        }),
      trash: (item) => call(() => server.remove(unchanged(item, { byTag: true }))),
      upload: (file, { parent, name, replaced }) =>
        call(() => {
          const text = readFile(file);
          const there = replaced ? server.childOf(entryOf(parent), name) : server.create(entryOf(parent), name, text);
          if (there === undefined || (replaced && remoteItemOf(there).content !== replaced.content))
            throw changedMeanwhile();
          if (replaced) server.write(there, text);
          const { identity, content } = remoteItemOf(there);
          return { identity, content };
        }),
      download: (item, { path }) =>
        call(() => {
          const version = entryOf(item).versions.find(({ number }) => `${number}` === item.content);
          this.disk.create(...this.#placeOf(path), version?.text ?? "no such version");
        }),
      findVersion: (item, file) =>
        call(() => {
          const wanted = readFile(file);
          const versions = entryOf(item).versions.filter(({ number }) => number <= Number(item.content));
          return versions.findLast(({ text }) => text === wanted)?.number.toString();
        }),
    };
  }
}

function diskItemOf(item: Item): DiskItem {
  const { name, id, revision, children, versions } = item;
  const times = {
    stamp: `${revision}`,
    sizeBytes: textOf(item)?.length ?? 0,
    modifiedAtMs: versions.at(-1)?.number ?? 0,
  };
  return { name, diskName: name, kind: children ? "folder" : "file", identity: `${id}`, ...times };
}

/** Only some files have a known SHA-256, as on a real server. Here, the text of a file is its own hash. */
function remoteItemOf(item: Item): RemoteItem {
  const { name, id, revision, treeRevision, children, versions } = item;
  const content = `${versions.at(-1)?.number ?? ""}`;
  const sha256 = Number(content) % 2 === 0 ? (textOf(item) ?? "") : "";
  const [kind, tag] = children ? (["folder", `f${treeRevision}`] as const) : (["file", `v${content}`] as const);
  return { name, kind, identity: `${id}`, content, sizeBytes: 1, modifiedAtMs: 0, revision, tag, sha256 };
}

import { assert, HoldfastError } from "@holdfast/base";
import type { DiskStat } from "../ports/disk.ts";
import type { SeededRandom } from "./seeded-random.ts";
import { SimInode } from "./sim-inode.ts";

/** The file or folder that a path refers to. */
type Named = SimInode | "directory";

/**
 * The paths that one operation has created or removed. The change to each path becomes durable when its parent folder
 * is synced.
 */
interface NameChange {
  readonly isRename: boolean;
  parts: { readonly path: string; readonly named: Named | undefined }[];
}

/**
 * The contents of a machine's disk, including a record of the changes that a power cut would lose. `SimDisk` adds
 * latency and faults. As on journaling file systems, a renamed file always survives under at least one of its two
 * names.
 */
export class SimDiskData {
  /**
   * Called before a process renames, links or removes a file. For a removal, `target` is undefined. Tests use this
   * callback to check invariants.
   */
  onMove: ((source: string, target: string | undefined) => void) | undefined;
  #names = new Map<string, Named>([["/", "directory"]]);
  #durableNames = new Map<string, Named>([["/", "directory"]]);
  #unsynced: NameChange[] = [];

  file(path: string): SimInode {
    const named = this.#names.get(path);
    if (named === undefined) throw notFound(path);
    if (named === "directory") throw new HoldfastError("precondition", `${path} is a folder`);
    return named;
  }

  stat(path: string): DiskStat | undefined {
    const named = this.#names.get(path);
    if (named === undefined) return undefined;
    return named === "directory" ? { kind: "directory", sizeBytes: 0 } : { kind: "file", sizeBytes: named.sizeBytes };
  }

  create(path: string): SimInode {
    if (this.#names.has(path)) throw new HoldfastError("precondition", `${path} exists already`);
    this.#mustBeDirectory(parentOf(path));
    const inode = new SimInode();
    this.#change({ isRename: false, parts: [{ path, named: inode }] });
    return inode;
  }

  rename(source: string, target: string): void {
    const named = this.#names.get(source);
    if (named === undefined) throw notFound(source);
    this.#mustBeDirectory(parentOf(target));
    if (source === target) return;
    if (named !== "directory") this.onMove?.(source, target);
    const parts: NameChange["parts"] = [
      { path: target, named },
      { path: source, named: undefined },
    ];
    if (named === "directory") {
      for (const [path, below] of this.#names) {
        if (!path.startsWith(`${source}/`)) continue;
        parts.push({ path: target + path.slice(source.length), named: below }, { path, named: undefined });
      }
    }
    this.#change({ isRename: true, parts });
  }

  link(source: string, target: string): void {
    const named = this.file(source);
    if (this.#names.has(target)) throw new HoldfastError("precondition", `${target} exists already`);
    this.#mustBeDirectory(parentOf(target));
    this.onMove?.(source, target);
    this.#change({ isRename: false, parts: [{ path: target, named }] });
  }

  remove(path: string): void {
    this.file(path);
    this.onMove?.(path, undefined);
    this.#change({ isRename: false, parts: [{ path, named: undefined }] });
  }

  /** Creates a folder and its ancestors. They are durable immediately, as the `Disk` port requires. */
  makeDirectory(path: string): void {
    for (let end = path.indexOf("/", 1); ; end = path.indexOf("/", end + 1)) {
      const ancestor = end < 0 ? path : path.slice(0, end);
      const named = this.#names.get(ancestor);
      if (named instanceof SimInode) throw new HoldfastError("precondition", `${ancestor} is a file`);
      this.#names.set(ancestor, "directory");
      this.#durableNames.set(ancestor, "directory");
      if (end < 0) return;
    }
  }

  list(path: string): readonly string[] {
    this.#mustBeDirectory(path);
    const prefix = path === "/" ? "/" : `${path}/`;
    const names: string[] = [];
    for (const name of this.#names.keys()) {
      if (name.length > prefix.length && name.startsWith(prefix) && !name.includes("/", prefix.length))
        names.push(name.slice(prefix.length));
    }
    return names.sort();
  }

  syncDirectory(path: string): void {
    this.#mustBeDirectory(path);
    for (const change of this.#unsynced) {
      if (!change.parts.some((part) => parentOf(part.path) === path)) continue;
      const rest: NameChange["parts"] = [];
      for (const part of change.parts) {
        if (parentOf(part.path) === path) this.#keep(part);
        else rest.push(part);
      }
      change.parts = rest;
    }
    this.#unsynced = this.#unsynced.filter((change) => change.parts.length > 0);
  }

  /** Returns the file at a path, but only if both its name and all of its content would survive a power cut. */
  durableFile(path: string): SimInode | undefined {
    const named = this.#names.get(path);
    if (named === undefined || named === "directory" || this.#durableNames.get(path) !== named) return undefined;
    return named.isSynced ? named : undefined;
  }

  usedBytes(): number {
    let sum = 0;
    for (const named of new Set(this.#names.values())) if (named !== "directory") sum += named.sizeBytes;
    return sum;
  }

  /** Yields all files with their paths, so that tests can damage or inspect them. */
  *files(): Generator<readonly [path: string, inode: SimInode]> {
    for (const [path, named] of this.#names) if (named !== "directory") yield [path, named];
  }

  /** Deletes everything. */
  wipe(): void {
    this.#names = new Map([["/", "directory"]]);
    this.#durableNames = new Map(this.#names);
    this.#unsynced = [];
  }

  /** Loses some of the unsynced changes, chosen with `random`. */
  powerCut(random: SeededRandom): void {
    const loss = random.pick(["all", "none", "newest"] as const);
    const { length } = this.#unsynced;
    const keptCount = loss === "all" ? 0 : loss === "none" ? length : random.integer(length + 1);
    for (const [index, change] of this.#unsynced.entries()) {
      if (index < keptCount) for (const part of change.parts) this.#keep(part);
      else if (change.isRename) this.#completeHalfSyncedRename(change);
    }
    this.#unsynced = [];
    this.#names = new Map([...this.#durableNames].filter(([path]) => this.#durableNames.has(parentOf(path))));
    this.#durableNames = new Map(this.#names);
    const inodes = new Set<SimInode>();
    for (const [, inode] of this.files()) inodes.add(inode);
    for (const inode of inodes) inode.powerCut(random);
  }

  /**
   * Handles a rename that was only partly synced. If the removal of the old name is durable, the new name is kept too,
   * so that the file is not lost.
   */
  #completeHalfSyncedRename(change: NameChange): void {
    const isRemovalUnsynced = change.parts.some((part) => part.named === undefined);
    if (!isRemovalUnsynced) for (const part of change.parts) this.#keep(part);
  }

  #change(change: NameChange): void {
    for (const { path, named } of change.parts) setName(this.#names, path, named);
    this.#unsynced.push(change);
  }

  #keep(part: NameChange["parts"][number]): void {
    setName(this.#durableNames, part.path, part.named);
  }

  #mustBeDirectory(path: string): void {
    const named = this.#names.get(path);
    if (named !== "directory") throw notFound(path);
  }
}

function setName(names: Map<string, Named>, path: string, named: Named | undefined): void {
  if (named === undefined) names.delete(path);
  else names.set(path, named);
}

function notFound(path: string): HoldfastError {
  return new HoldfastError("notFound", `there is no ${path}`);
}

/** The parent folder of an absolute path. */
function parentOf(path: string): string {
  if (path === "/") return "/";
  const slash = path.lastIndexOf("/");
  assert(slash >= 0, "paths are absolute");
  return slash === 0 ? "/" : path.slice(0, slash);
}

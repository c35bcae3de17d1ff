import { concatBytes, HoldfastError, must } from "@holdfast/base";
import type { ByteRange, FileLock, FileLocks, Target, TargetFile, TransferOptions } from "../target.ts";

/** A call to a target. For `list`, the name is the folder. */
export interface TargetCall {
  readonly method: "prepare" | "put" | "get" | "list" | "delete" | "lock";
  readonly name: string;
}

type Hook = (call: TargetCall) => void | Promise<void>;

/** A target in memory, with faults that tests can switch on. */
export class MemoryTarget implements Target {
  readonly description = "memory";
  /** The stored files. Tests may change them to simulate damage. */
  readonly files: Map<string, { bytes: Uint8Array; modifiedAtMs: number; lock?: FileLock }>;
  readonly calls: TargetCall[] = [];
  fault: "unreachable" | "readOnly" | "appendOnly" | undefined;
  capacityBytes = Infinity;
  /** Runs before a call takes effect. It may throw to fail the call, or wait to delay it. */
  before: Hook | undefined;
  /** Runs after a call has taken effect. It may throw to simulate a lost response. */
  after: Hook | undefined;
  /** Gives each new file a lock of this duration, like a bucket's default retention. The lock is not enforced. */
  lockMs: number | undefined;
  readonly locks: FileLocks = {
    read: async (name) => this.files.get(name)?.lock,
    write: (name, lock, options) =>
      this.#call({ method: "lock", name }, options, () => {
        must(this.files.get(name), "the file exists").lock = lock;
      }),
  };
  readonly #wallMs: () => number;

  /** Targets that share `files` act as separate connections to the same place, each with its own faults. */
  constructor({ files = new Map(), wallMs = Date.now }: { files?: MemoryTarget["files"]; wallMs?: () => number } = {}) {
    this.files = files;
    this.#wallMs = wallMs;
  }

  get storedBytes(): number {
    return [...this.files.values()].reduce((sum, { bytes }) => sum + bytes.length, 0);
  }

  prepare(options?: TransferOptions): Promise<void> {
    return this.#call({ method: "prepare", name: "" }, options, () => {
      if (this.files.size > 0) throw new HoldfastError("precondition", "The target is not empty.");
    });
  }

  async put(name: string, parts: readonly Uint8Array[], options?: TransferOptions): Promise<void> {
    const bytes = concatBytes(parts);
    await options?.pace?.(bytes.length);
    await this.#call({ method: "put", name }, options, () => {
      if (this.fault === "readOnly") throw new HoldfastError("denied", "The target is read-only.");
      if (this.files.has(name)) throw new HoldfastError("nameTaken", `${name} already exists.`);
      if (this.storedBytes + bytes.length > this.capacityBytes)
        throw new HoldfastError("noSpace", "The target is full.");
      const modifiedAtMs = this.#wallMs();
      const locked = this.lockMs !== undefined && { lock: { mode: "COMPLIANCE", untilMs: modifiedAtMs + this.lockMs } };
      this.files.set(name, { bytes, modifiedAtMs, ...locked });
    });
  }

  async get(name: string, options?: TransferOptions & { readonly range?: ByteRange }): Promise<Uint8Array | undefined> {
    const { offsetBytes = 0, lengthBytes = Infinity } = options?.range ?? {};
    const bytes = await this.#call({ method: "get", name }, options, () =>
      this.files.get(name)?.bytes.slice(offsetBytes, offsetBytes + lengthBytes),
    );
    await options?.pace?.(bytes?.length ?? 0);
    return bytes;
  }

  list(folder: string, options?: TransferOptions): Promise<TargetFile[]> {
    return this.#call({ method: "list", name: folder }, options, () =>
      [...this.files]
        .filter(([name]) => name.startsWith(`${folder}/`))
        .map(([name, { bytes, modifiedAtMs }]) => ({ name, sizeBytes: bytes.length, modifiedAtMs })),
    );
  }

  delete(name: string, options?: TransferOptions): Promise<void> {
    return this.#call({ method: "delete", name }, options, () => {
      if (this.fault !== undefined) throw new HoldfastError("denied", "The target refuses deletions.");
      this.files.delete(name);
    });
  }

  close(): void {
    // There are no connections.
  }

  async #call<T>(call: TargetCall, options: TransferOptions | undefined, effect: () => T): Promise<T> {
    this.calls.push(call);
    await this.before?.(call);
    if (options?.signal?.aborted === true) throw new HoldfastError("cancelled", "The operation was cancelled.");
    if (this.fault === "unreachable") throw new HoldfastError("unavailable", "The target is unreachable.");
    const result = effect();
    await this.after?.(call);
    return result;
  }
}

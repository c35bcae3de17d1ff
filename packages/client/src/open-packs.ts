import { isHoldfastError } from "@holdfast/base";
import type { ChunkLayout } from "@holdfast/proto/master/v1/master";
import type { Clock, DiskFile, Timer, Timers } from "@holdfast/runtime";
import { closeQuietly, type LocalReplicas } from "./local-replicas.ts";

/** For so long after a question that it has answered, a node's files are read without it. */
const trustMs = 100;
/** An open file keeps its space after a trim, for which uploads on a full disk wait only 5 s. */
const idleMsMax = 2000;
const sweepIntervalMs = 500;

export interface OpenPacksOptions {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly localReplicas: Pick<LocalReplicas, "isLocal" | "open">;
  readonly keptFilesMax: number;
}

interface LocalNode {
  readonly address: string;
  trustedUntilMs: number;
  /** Read from its files since it was last told. */
  unreportedBytes: number;
}

interface Pack {
  readonly node: LocalNode;
  readonly firstAnsweredAtMs: number;
  usedAtMs: number;
  file: DiskFile | undefined;
}

/**
 * Keeps the packs on this machine open that are read again and again, and takes their small files from the page cache
 * without a call (ADR 54). Every node is still asked ten times a second, so one that stops or is slow is soon left alone.
 */
export class OpenPacks {
  readonly #options: OpenPacksOptions;
  readonly #nodes = new Map<string, LocalNode>();
  /** By chunk id, oldest first. */
  readonly #packs = new Map<bigint, Pack>();
  #expiry: Timer | undefined;
  /** One at a time, so that a disk that hangs takes one thread. */
  #isOpening = false;

  constructor(options: OpenPacksOptions) {
    this.#options = options;
  }

  /** The bytes of an extent, unverified. Undefined if they have to be asked from a node. */
  read({ chunkId, offsetBytes, lengthBytes, places }: ChunkLayout): Uint8Array | undefined {
    const pack = this.#packs.get(chunkId);
    if (pack?.file === undefined) return undefined;
    const { node, file } = pack;
    const nowMs = this.#options.clock.monotonicMs();
    if (nowMs >= node.trustedUntilMs) return undefined;
    if (!places.some(({ address }) => address === node.address)) return undefined;
    pack.usedAtMs = nowMs;
    const bytes = file.readIfCached?.(offsetBytes, lengthBytes);
    if (bytes === undefined) node.trustedUntilMs = 0;
    else node.unreportedBytes += bytes.length;
    return bytes;
  }

  /** Call it before a node is asked for an extent. Returns what to tell the node, and what to call if it has answered. */
  beginCall(address: string, clusterId: string, layout: ChunkLayout) {
    const { clock, localReplicas } = this.#options;
    if (!localReplicas.isLocal(address)) return undefined;
    const node = this.#nodes.get(address) ?? { address, trustedUntilMs: 0, unreportedBytes: 0 };
    this.#nodes.set(address, node);
    const localReadBytes = node.unreportedBytes;
    node.unreportedBytes = 0;
    const askedAtMs = clock.monotonicMs();
    const onAnswer = (): void => {
      node.trustedUntilMs = askedAtMs + trustMs;
      const pack = this.#packs.get(layout.chunkId);
      if (pack === undefined) return this.#add(layout.chunkId, node);
      // Reads that came together may have been all that the pack has.
      const isReadAgain = pack.node === node && askedAtMs >= pack.firstAnsweredAtMs;
      if (isReadAgain && pack.file === undefined && !this.#isOpening) void this.#open(pack, clusterId, layout);
    };
    return { localReadBytes, onAnswer };
  }

  /** Closes a pack's file, if it is open. */
  close(chunkId: bigint): void {
    closeQuietly(this.#packs.get(chunkId)?.file);
    this.#packs.delete(chunkId);
  }

  closeAll(): void {
    this.#expiry?.cancel();
    this.#expiry = undefined;
    for (const chunkId of this.#packs.keys()) this.close(chunkId);
  }

  #add(chunkId: bigint, node: LocalNode): void {
    const { clock, timers, keptFilesMax } = this.#options;
    const nowMs = clock.monotonicMs();
    this.#packs.set(chunkId, { node, firstAnsweredAtMs: nowMs, usedAtMs: nowMs, file: undefined });
    const [oldestId = chunkId] = this.#packs.keys();
    if (this.#packs.size > keptFilesMax) this.close(oldestId);
    this.#expiry ??= timers.every(sweepIntervalMs, () => this.#closeIdle());
  }

  #closeIdle(): void {
    const nowMs = this.#options.clock.monotonicMs();
    for (const [chunkId, { usedAtMs }] of this.#packs) if (nowMs - usedAtMs >= idleMsMax) this.close(chunkId);
    if (this.#packs.size === 0) this.closeAll();
  }

  async #open(pack: Pack, clusterId: string, { chunkId, generation }: ChunkLayout): Promise<void> {
    const { address } = pack.node;
    this.#isOpening = true;
    try {
      pack.file = await this.#options.localReplicas.open({ address, clusterId, chunkId, generation });
      if (this.#packs.get(chunkId) !== pack) closeQuietly(pack.file);
    } catch (error) {
      // The next read of the pack asks the node, and meets the same trouble.
      if (!isHoldfastError(error)) throw error;
    } finally {
      this.#isOpening = false;
    }
  }
}

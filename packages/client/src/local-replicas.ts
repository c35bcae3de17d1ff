import { create } from "@bufbuild/protobuf";
import { ignoringKinds, isHoldfastError } from "@holdfast/base";
import { ChunkFileService, LocateChunkRequestSchema } from "@holdfast/proto/chunk/v1/chunk";
import type { CallOptions, Network } from "@holdfast/rpc";
import { linkAbort, Semaphore, type Clock, type Disk, type DiskFile, type Timers } from "@holdfast/runtime";
import { pooledBufferBytes, type BufferPool } from "./buffer-pool.ts";
import { cancelledError } from "./request-scope.ts";

/** Node.js has four threads for files. A disk that hangs must not get them all. */
const readsMax = 3;
/** A read that gets no bytes for so long, also while it waits for its turn, is left to the node. */
const stallMs = 1000;
/** How long it is remembered whether a node's files can be read here. */
const rememberMs = 60_000;

/** The machine that a reader runs on. */
export interface OwnMachine {
  readonly disk: Pick<Disk, "open">;
  /** How many packs may stay open. */
  readonly keptFilesMax: number;
  /** Whether a host:port is on this machine. Never rejects. */
  readonly hasAddress: (address: string) => Promise<boolean>;
}

export interface LocalReplicasOptions {
  readonly network: Network;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly machine: OwnMachine;
  readonly buffers: BufferPool;
}

interface ReplicaPlace {
  readonly address: string;
  readonly clusterId: string;
  readonly chunkId: bigint;
  readonly generation: number;
}

/** A whole chunk on one node. */
export interface WantedReplica extends ReplicaPlace {
  readonly lengthBytes: number;
}

interface ChunkFile {
  readonly path: string;
  /** Of the data, with which the file begins. */
  readonly lengthBytes: number;
}

type ReadCall = CallOptions & { readonly signal: AbortSignal };

interface Locality {
  /** What is known so far. */
  isLocal: boolean;
  readonly known: Promise<boolean>;
  readonly untilMs: number;
}

/** Reads the replicas of nodes on the same machine straight from their files (ADR 28). */
export class LocalReplicas {
  readonly #options: LocalReplicasOptions;
  readonly #byAddress = new Map<string, Locality>();
  readonly #reads = new Semaphore(readsMax);

  constructor(options: LocalReplicasOptions) {
    this.#options = options;
  }

  /** Whether a node is known to be on this machine, with files that can be read here. */
  isLocal(address: string): boolean {
    return this.#localityOf(address).isLocal;
  }

  /**
   * Returns the bytes unverified, or undefined if they have to be asked from the node. `onLocated` is called when the
   * node has answered. Errors: those of `LocateChunk`, cancelled.
   */
  async tryRead(wanted: WantedReplica, call: ReadCall, onLocated: () => void): Promise<Uint8Array[] | undefined> {
    const { address, lengthBytes } = wanted;
    if (!(await this.#localityOf(address).known)) return undefined;
    const path = await this.#locate(wanted, call);
    if (path !== undefined) onLocated();
    const pieces = path === undefined ? undefined : await this.#read({ path, lengthBytes }, call.signal);
    if (call.signal.aborted) throw cancelledError();
    if (pieces === undefined) this.#remember(address, false, Promise.resolve(false));
    return pieces;
  }

  /** Opens a replica for reads of extents. Undefined if that is not possible here. Errors: those of `LocateChunk`. */
  async open(replica: ReplicaPlace): Promise<DiskFile | undefined> {
    const path = await this.#locate(replica, { timeoutMs: stallMs }, true);
    try {
      if (path !== undefined) return await this.#options.machine.disk.open(path, "readCached");
    } catch (error) {
      if (!isHoldfastError(error)) throw error;
    }
    this.#remember(replica.address, false, Promise.resolve(false));
    return undefined;
  }

  /** Returns undefined if the node is of a release that does not know the call. */
  async #locate(
    { address, clusterId, chunkId, generation }: ReplicaPlace,
    call: CallOptions,
    isForExtents = false,
  ): Promise<string | undefined> {
    const request = create(LocateChunkRequestSchema, { clusterId, chunkId, generation, isForExtents });
    const client = this.#options.network.client(ChunkFileService, address);
    return (await client.locateChunk(request, call).catch(ignoringKinds("precondition")))?.path;
  }

  /** Returns undefined if the read is cancelled, stalls or fails, as it does for the files of another user. */
  async #read(file: ChunkFile, signal: AbortSignal): Promise<Uint8Array[] | undefined> {
    const { timers } = this.#options;
    if (signal.aborted) return undefined;
    const stop = linkAbort(signal);
    const stopped = new Promise<undefined>((resolve) =>
      stop.signal.addEventListener("abort", () => resolve(undefined)),
    );
    let stall = timers.after(stallMs, stop.abort);
    const pieces: Uint8Array[] = [];
    // A call to the disk can't be interrupted, so it keeps its turn after the caller has gone on without it.
    const reading = this.#reads.run(async () => {
      if (stop.signal.aborted) return undefined;
      for await (const piece of piecesOf(this.#options, file)) {
        if (stop.signal.aborted) return undefined;
        pieces.push(piece);
        stall.cancel();
        stall = timers.after(stallMs, stop.abort);
      }
      return pieces;
    });
    try {
      return await Promise.race([reading, stopped]);
    } catch (error) {
      if (isHoldfastError(error)) return undefined;
      throw error;
    } finally {
      stall.cancel();
      stop.release();
    }
  }

  #localityOf(address: string): Locality {
    const { clock, machine } = this.#options;
    const last = this.#byAddress.get(address);
    if (last !== undefined && clock.monotonicMs() < last.untilMs) return last;
    return this.#remember(address, last?.isLocal ?? false, machine.hasAddress(address));
  }

  #remember(address: string, isLocalMeanwhile: boolean, answer: Promise<boolean>): Locality {
    const locality: Locality = {
      isLocal: isLocalMeanwhile,
      known: answer.then((isLocal) => (locality.isLocal = isLocal)),
      untilMs: this.#options.clock.monotonicMs() + rememberMs,
    };
    this.#byAddress.set(address, locality);
    return locality;
  }
}

async function* piecesOf(
  { machine, buffers }: LocalReplicasOptions,
  { path, lengthBytes }: ChunkFile,
): AsyncGenerator<Uint8Array> {
  const file = await machine.disk.open(path, "readCached");
  try {
    for (let offset = 0; offset < lengthBytes; offset += pooledBufferBytes)
      yield await file.read(offset, Math.min(pooledBufferBytes, lengthBytes - offset), buffers.take());
  } finally {
    await file.close();
  }
}

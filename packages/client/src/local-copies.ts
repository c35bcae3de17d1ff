import { create } from "@bufbuild/protobuf";
import { isHoldfastError } from "@holdfast/base";
import { ChunkFileService, LocateChunkRequestSchema } from "@holdfast/proto/chunk/v1/chunk";
import type { CallOptions, Network } from "@holdfast/rpc";
import type { Clock, Disk } from "@holdfast/runtime";

/** For smaller chunks, asking and opening cost more than they save. */
const chunkBytesMin = 1024 * 1024;
const pieceBytes = 1024 * 1024;
/** Node.js has four threads for files. A disk that hangs must not get them all. */
const readsMax = 3;
/** Nobody waits for reads that are older. */
const hangingMs = 1000;
/** How long it is remembered whether a node's files can be read here. */
const rememberMs = 60_000;

/** The machine that a reader runs on. */
export interface OwnMachine {
  readonly disk: Pick<Disk, "open">;
  /** Whether a host:port is on this machine. Never rejects. */
  readonly hasAddress: (address: string) => Promise<boolean>;
}

export interface LocalCopiesOptions {
  readonly network: Network;
  readonly clock: Clock;
  readonly machine: OwnMachine;
}

/** A whole chunk on one node. */
export interface WantedCopy {
  readonly address: string;
  readonly clusterId: string;
  readonly chunkId: bigint;
  readonly generation: number;
  readonly lengthBytes: number;
}

/** Reads the copies of nodes on the same machine straight from their files (ADR 28). */
export class LocalCopies {
  readonly #options: LocalCopiesOptions;
  readonly #byAddress = new Map<string, { readonly isLocal: Promise<boolean>; readonly untilMs: number }>();
  /** Files that are being read, with the times when they began. */
  readonly #reads = new Map<Promise<unknown>, number>();

  constructor(options: LocalCopiesOptions) {
    this.#options = options;
  }

  /**
   * Returns the bytes unverified, or undefined if they have to be asked from the node. `onLocated` is called when the
   * node has answered. Errors: dataLoss, if the node found its copy damaged.
   */
  async tryRead(wanted: WantedCopy, call: CallOptions, onLocated: () => void): Promise<Uint8Array[] | undefined> {
    const { address, clusterId, chunkId, generation, lengthBytes } = wanted;
    if (lengthBytes < chunkBytesMin || !(await this.#isLocal(address))) return undefined;
    try {
      const request = create(LocateChunkRequestSchema, { clusterId, chunkId, generation });
      const { path } = await this.#options.network.client(ChunkFileService, address).locateChunk(request, call);
      onLocated();
      return await this.#inTurn(() => readStart(this.#options.machine.disk, path, lengthBytes));
    } catch (error) {
      if (!isHoldfastError(error) || error.kind === "dataLoss") throw error;
      // The node may be of an earlier release, run as another user, or have files of its own in a container.
      if (call.signal?.aborted !== true) void this.#remember(address, Promise.resolve(false));
      return undefined;
    }
  }

  #isLocal(address: string): Promise<boolean> {
    const { clock, machine } = this.#options;
    const known = this.#byAddress.get(address);
    if (known !== undefined && clock.monotonicMs() < known.untilMs) return known.isLocal;
    return this.#remember(address, machine.hasAddress(address));
  }

  #remember(address: string, isLocal: Promise<boolean>): Promise<boolean> {
    this.#byAddress.set(address, { isLocal, untilMs: this.#options.clock.monotonicMs() + rememberMs });
    return isLocal;
  }

  /** Returns undefined if all reads ahead hang. */
  async #inTurn<T>(read: () => Promise<T>): Promise<T | undefined> {
    const { clock } = this.#options;
    while (this.#reads.size >= readsMax) {
      if (clock.monotonicMs() - Math.max(...this.#reads.values()) > hangingMs) return undefined;
      await Promise.race(this.#reads.keys()).catch(toldToItsReader);
    }
    const reading = read().finally(() => this.#reads.delete(reading));
    this.#reads.set(reading, clock.monotonicMs());
    return reading;
  }
}

const toldToItsReader = (_error: unknown): void => undefined;

async function readStart(disk: OwnMachine["disk"], path: string, lengthBytes: number): Promise<Uint8Array[]> {
  const file = await disk.open(path, "read");
  try {
    const pieces: Uint8Array[] = [];
    for (let offset = 0; offset < lengthBytes; offset += pieceBytes)
      pieces.push(await file.read(offset, Math.min(pieceBytes, lengthBytes - offset)));
    return pieces;
  } finally {
    await file.close();
  }
}

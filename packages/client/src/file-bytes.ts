import { sumTerms } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import type { ChunkLayout, GetFileReplicasResponse, WrittenChunk } from "@holdfast/proto/master/v1/content";
import type { FileReplicas } from "@holdfast/proto/model/v1/model";
import type { Network } from "@holdfast/rpc";
import type { Clock, Random, Timers } from "@holdfast/runtime";
import { startLocalHash, type StartHash } from "@holdfast/runtime/hashes";
import type { ByteRange } from "./chunk-plan.ts";
import { ChunkReader } from "./chunk-reader.ts";
import type { SendLimits } from "./chunk-sender.ts";
import { ChunkWriter } from "./chunk-writer.ts";
import { ClusterInfoSource } from "./cluster-info.ts";
import { compactPacks, isCompactionPending, salvagePacks } from "./compact-packs.ts";
import { ContentHasher } from "./content-hasher.ts";
import type { SumTerms } from "./decode-chunk.ts";
import { checksumOfFile } from "./file-checksum.ts";
import { readAtOnce, readBytes, type LocatedFile } from "./file-reader.ts";
import { writeBytes, type FileWriterOptions } from "./file-writer.ts";
import type { WrittenBytes } from "./file-writer.ts";
import { GrantPool } from "./grant-pool.ts";
import { GroupWriter } from "./group-writer.ts";
import type { ReadLimits } from "./hedged-read.ts";
import { LocalReplicas, type OwnMachine } from "./local-replicas.ts";
import type { MasterClient } from "./master-client.ts";
import { ReplicaChoice } from "./replica-choice.ts";
import type { RequestScope } from "./request-scope.ts";
import { addVerificationTimes } from "./verification-times.ts";

/** The dependencies and settings of `createFileBytes`. */
export interface FileBytesOptions {
  readonly network: Network;
  readonly masters: MasterClient;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly logger: Logger;
  /** The name that identifies this gateway or client in grants and damage reports. */
  readonly owner: string;
  /** Enables shortcuts for nodes on the same machine. Without it, all data is read over the network. */
  readonly machine?: OwnMachine;
  readonly limits?: Partial<SendLimits & ReadLimits>;
}

/**
 * Writes and reads file contents on the cluster's chunkservers. Reads and writes both use back-pressure, so each
 * request needs only a limited amount of memory.
 */
export interface FileBytes {
  /**
   * Writes a stream as chunks, and resolves when each chunk has the minimum number of durable replicas. The file
   * becomes visible only after a separate commit. Chunks that are never committed are deleted when they are released or
   * when their grant expires. Throws `cancelled`, `noSpace`, `unavailable` or `tooBusy`, and passes on errors from the
   * source.
   */
  write(
    source: AsyncIterable<Uint8Array>,
    scope: RequestScope,
    options?: Partial<Pick<FileWriterOptions, "hasher" | "onSourceRead" | "tryReserve">>,
  ): Promise<WrittenBytes>;
  /** Starts a hash of file content, which runs on another thread if the content is large. */
  readonly startHash: StartHash;
  /** Returns the cluster's chunk size. Errors: unavailable. */
  chunkSizeBytes(): Promise<number>;
  /** Commits small files, folders, deletions and moves in groups. */
  readonly groups: GroupWriter;
  /** Frees the space that deleted files occupy in packs. See `compactPacks`. */
  compact(signal: AbortSignal): Promise<boolean>;
  /** Copies the intact files out of damaged packs. See `salvagePacks`. */
  salvage(signal: AbortSignal): Promise<void>;
  /**
   * Frees the space of uncommitted chunks in the background. Committed chunks are not affected. Call this after the
   * last attempt to commit, even if the commit succeeded. If the request was a retry, the masters return the earlier
   * outcome and never use the new chunks.
   */
  release(chunks: readonly WrittenChunk[]): void;
  /**
   * Discards unused grants. Call this when the set of nodes or the replication factor has changed, because an earlier
   * grant may list too few nodes, or only nodes on the same machine.
   */
  dropGrants(): void;
  /** Returns the CRC-32 of a whole file. Read errors are passed on. */
  checksum(file: LocatedFile, scope: RequestScope): Promise<number>;
  /** Adds to a file's replica counts the times at which the nodes last verified them. See `addVerificationTimes`. */
  withVerificationTimes(counted: GetFileReplicasResponse, scope: RequestScope): Promise<FileReplicas>;
  /** Reads and verifies a range, whose pieces may be released. Errors: dataLoss, unavailable, cancelled, invalidArgument. */
  read(file: LocatedFile, range: ByteRange, scope: RequestScope): AsyncIterable<Uint8Array>;
  /** Like `read`, but returns a single array. This is faster for ranges of up to `smallExtentBytesMax`. */
  readAtOnce(file: LocatedFile, range: ByteRange, scope: RequestScope): Promise<Uint8Array>;
  /** Reads and verifies a whole chunk with the priority of repair. Errors: dataLoss, unavailable, tooBusy, cancelled. */
  readInBackground(layout: ChunkLayout, scope: RequestScope): Promise<readonly Uint8Array[]>;
}

const defaultLimits: SendLimits & ReadLimits = {
  stallMs: 6000,
  graceMs: 50,
  lingerMs: 20_000,
  hedgeAfterMs: { min: 100, max: 2000 },
  silenceCheckMs: { min: 250, max: 500 },
  tryTimeoutMs: 30_000,
};

const sumOnEventLoop: SumTerms = async (sum, terms) => sumTerms(sum, terms);

/** Creates a `FileBytes` whose writes share one pool of grants. */
export function createFileBytes(options: FileBytesOptions): FileBytes {
  const { network, masters, clock, timers, random, logger, owner } = options;
  const limits = { ...defaultLimits, ...options.limits };
  const clusterInfo = new ClusterInfoSource(masters);
  const { machine } = options;
  const startHash = machine?.startHash ?? startLocalHash;
  const localReplicas = machine && new LocalReplicas({ network, clock, timers, machine });
  const isLocal = (address: string): boolean => localReplicas?.isLocal(address) === true;
  const grants = new GrantPool({ masters, clock, random, owner, isLocal });
  const willFreeSpace = (scope: RequestScope) => isCompactionPending(masters, scope);
  const chunks = new ChunkWriter({ network, timers, random, logger, grants, limits, willFreeSpace });
  const toAllReplicas = new ChunkWriter({ ...options, grants, limits: { ...limits, graceMs: limits.stallMs } });
  const writer = { clusterInfo, chunks };
  const replicas = new ReplicaChoice(clock, isLocal);
  const decoding = { sumTerms: machine?.sumTerms ?? sumOnEventLoop };
  const chunkReader = new ChunkReader({ ...options, ...decoding, replicas, localReplicas, limits });
  const reader = { masters, clock, timers, chunks: chunkReader };
  const compaction = { ...options, clusterInfo, reader: reader.chunks, writer: toAllReplicas };
  const exhaustedPacks = new Set<string>();
  return {
    write(source, scope, own) {
      const hasher = own?.hasher ?? new ContentHasher(startHash, { needsSha256: false });
      return writeBytes({ ...writer, ...own, hasher }, source, scope);
    },
    startHash,
    chunkSizeBytes: async () => (await clusterInfo.get()).chunkSizeBytes,
    groups: new GroupWriter({ ...writer, masters, timers, clock }),
    compact: (signal) => compactPacks(compaction, signal),
    salvage: (signal) => salvagePacks(compaction, exhaustedPacks, signal),
    release: (written) => chunks.release(written),
    dropGrants: () => grants.dropAll(),
    checksum: (file, scope) => checksumOfFile({ ...reader, network }, file, scope),
    withVerificationTimes: (counted, scope) => addVerificationTimes({ network, clock }, counted, scope),
    read: (file, range, scope) => readBytes(reader, file, range, scope),
    readAtOnce: (file, range, scope) => readAtOnce(reader, file, range, scope),
    async readInBackground(layout, scope) {
      const { clusterId } = await clusterInfo.get();
      const read = { chunkIndex: 0, offsetBytes: 0, lengthBytes: layout.lengthBytes, isWhole: true };
      return reader.chunks.read({ clusterId, layout, read, isBackground: true }, scope);
    },
  };
}

import { hash } from "node:crypto";
import { create } from "@bufbuild/protobuf";
import {
  backOffMs,
  concatBytes,
  HoldfastError,
  howToMakeRoom,
  isHoldfastError,
  joinSentences,
  makingRoomMessage,
  phrase,
} from "@holdfast/base";
import type { ErrorKind } from "@holdfast/base";
import { endSpanAfter, type Logger } from "@holdfast/observability";
import { WrittenChunkSchema } from "@holdfast/proto/master/v1/content";
import type { ChunkPlace, WrittenChunk } from "@holdfast/proto/master/v1/content";
import type { Random } from "@holdfast/runtime";
import { crc32 } from "@node-rs/crc32";
import { isWorthFanningOut, lengthOf, sendChunk } from "./chunk-sender.ts";
import type { ChunkChecksums, ChunkSenderOptions, Destination, SendOutcome } from "./chunk-sender.ts";
import type { ClusterInfo } from "./cluster-info.ts";
import type { GrantedChunk, GrantPool } from "./grant-pool.ts";
import { nodesBusyError, retryTransientErrors, withSpan, type RequestScope } from "./request-scope.ts";

/** The maximum number of attempts to write one chunk, across all of its grants. */
const triesMax = 6;
/** The limits of the pause before a retry. The first retry has no pause, because it uses other nodes. */
const retryPauses = { minMs: 100, maxMs: 1000 };
/** How many times a write to full nodes is tried while compaction frees space, and the pause between the attempts. */
const compactionWait = { roundsMax: 10, pauseMs: 1000 };
/** The generation of every new chunk. It would increase only if a chunk were rewritten under the same id. */
const firstGeneration = 1;
/** The errors that are not the node's fault. A node that reports one of them is not avoided in later writes. */
const blamelessErrorKinds: readonly ErrorKind[] = ["checksumMismatch", "cancelled"];

/** The node errors that are passed on to the caller unchanged. See `tooFewReplicas` for the other kinds. */
const forwardedErrorKinds: readonly ErrorKind[] = ["cancelled", "unavailable"];

/** The nodes have refused a chunk that the leader had granted. */
class NodesFullError extends HoldfastError {}

/** The dependencies and settings of a `ChunkWriter`. */
export interface ChunkWriterOptions extends ChunkSenderOptions {
  readonly random: Random;
  readonly logger: Logger;
  readonly grants: GrantPool;
  /**
   * Returns whether compaction is about to free space. If so, a write to full nodes waits and retries. Without this
   * function, such a write fails immediately.
   */
  readonly willFreeSpace?: (scope: RequestScope) => Promise<boolean>;
}

/** The data of a chunk that is about to be written. */
export interface ChunkContent {
  /** The data, in order. The caller must not modify it later, but may release it when the write has returned. */
  readonly pieces: readonly Uint8Array[];
  readonly checksums: ChunkChecksums;
}

/**
 * Concatenates the contents of small files into one chunk, and computes its checksums. Pass `knownSha256` if the same
 * data has just been hashed.
 */
export function chunkContentOf(pieces: readonly Uint8Array[], knownSha256?: Uint8Array): ChunkContent {
  const bytes = concatBytes(pieces);
  const digest = knownSha256 ?? new Uint8Array(hash("sha256", bytes, "buffer"));
  return { pieces: [bytes], checksums: { digest, crc32: crc32(bytes) } };
}

/** Writes each chunk to the nodes that its grant names, and tries other nodes if any of them fail. */
export class ChunkWriter {
  readonly #options: ChunkWriterOptions;

  constructor(options: ChunkWriterOptions) {
    this.#options = options;
  }

  /**
   * Writes a chunk and waits until the minimum number of replicas is durable. If a node fails or hangs, the write is
   * retried with the grant's remaining nodes, and the replicas written so far stay valid. When too few nodes remain, a
   * new grant is used. Full nodes are retried while compaction or deletions free space. Throws `cancelled`,
   * `unavailable`, `noSpace` or `tooBusy`, and passes on errors from the grant request.
   */
  write(content: ChunkContent, clusterInfo: ClusterInfo, scope: RequestScope): Promise<WrittenChunk> {
    const span = scope.span?.child("write chunk", { "holdfast.size_bytes": lengthOf(content.pieces) });
    return endSpanAfter(span, this.#write(content, clusterInfo, withSpan(scope, span)));
  }

  async #write(content: ChunkContent, clusterInfo: ClusterInfo, scope: RequestScope): Promise<WrittenChunk> {
    const { willFreeSpace, grants, timers } = this.#options;
    const attempt = () => this.#tryGrants(content, clusterInfo, scope);
    for (let round = 1; ; round++) {
      try {
        return await (scope.retryForMs === undefined ? attempt() : retryTransientErrors(timers, scope, attempt));
      } catch (error) {
        if (!isHoldfastError(error, "noSpace") || willFreeSpace === undefined) throw error;
        const isComing =
          (await willFreeSpace(scope)) ||
          (error instanceof NodesFullError && (await grants.reportFullNodes(scope.signal)));
        if (!isComing) throw error;
        if (round === compactionWait.roundsMax) throw new HoldfastError("tooBusy", makingRoomMessage, { cause: error });
        await timers.sleep(compactionWait.pauseMs, scope.signal);
      }
    }
  }

  async #tryGrants(content: ChunkContent, clusterInfo: ClusterInfo, scope: RequestScope): Promise<WrittenChunk> {
    const { grants, random, timers } = this.#options;
    let attempt: GrantAttempt | undefined;
    let lastError: HoldfastError | undefined;
    try {
      for (let tries = 0; tries < triesMax; tries++) {
        if (tries > 1) await timers.sleep(backOffMs(retryPauses, tries - 2, random.fraction()), scope.signal);
        attempt ??= new GrantAttempt(await grants.take(scope.signal));
        const { clusterId } = clusterInfo;
        const chunk = { ...content, clusterId, chunkId: attempt.granted.chunkId, generation: firstGeneration };
        scope.span?.annotate({ "holdfast.chunk_id": String(chunk.chunkId) });
        const destination: Destination = {
          places: attempt.places,
          writeCopiesMin: attempt.writeCopiesMin,
          isFannedOut: isWorthFanningOut(content.pieces, clusterInfo.chunkSizeBytes),
          onLateFailure: (nodeId, error) => this.#noteFailedNode({ nodeId, error }, chunk.chunkId),
        };
        const outcome = await sendChunk(this.#options, chunk, destination, scope);
        this.#noteFailedNode(attempt.note(outcome), chunk.chunkId);
        if (attempt.isDone) {
          const written = attempt.writtenChunk(content);
          attempt = undefined;
          return written;
        }
        lastError = [...outcome.failures.values()].at(-1) ?? lastError;
        if (attempt.canRetry()) continue;
        this.release([attempt.granted]);
        attempt = undefined;
      }
      throw tooFewReplicas(lastError);
    } finally {
      if (attempt !== undefined) this.release([attempt.granted]);
    }
  }

  /**
   * Writes a compacted pack to all nodes that store the original pack, using the nodes' reserved space if necessary.
   * Only one attempt is made, because no other nodes can be used. Throws the same errors as `write`.
   */
  async writeInPlaceOf(
    packId: bigint,
    content: ChunkContent,
    { clusterId }: ClusterInfo,
    scope: RequestScope,
  ): Promise<WrittenChunk> {
    const granted = await this.#options.grants.takeInPlaceOf(packId, scope.signal);
    const { chunkId, places } = granted;
    const attempt = new GrantAttempt({ ...granted, copiesMin: places.length });
    const chunk = { ...content, clusterId, chunkId, generation: firstGeneration, reserveReplicaCount: places.length };
    try {
      const failed = attempt.note(
        await sendChunk(this.#options, chunk, { places, writeCopiesMin: places.length }, scope),
      );
      if (!attempt.isDone) throw tooFewReplicas(failed?.error);
      return attempt.writtenChunk(content);
    } catch (error) {
      this.release([granted]);
      throw error;
    }
  }

  /** Tells the masters that these chunks will not be committed. See `GrantPool.release`. */
  release(chunks: readonly { readonly chunkId: bigint }[]): void {
    this.#options.grants.release(chunks.map(({ chunkId }) => chunkId));
  }

  #noteFailedNode(failed: FailedNode | undefined, chunkId: bigint): void {
    if (failed === undefined) return;
    const { nodeId, error } = failed;
    if (!blamelessErrorKinds.includes(error.kind)) this.#options.grants.noteFailed(nodeId);
    this.#options.logger.warn("client.copy_failed", {
      nodeId,
      chunkId: String(chunkId),
      kind: error.kind,
      reason: error.message,
    });
  }
}

/** The node that caused a failed attempt. */
interface FailedNode {
  readonly nodeId: number;
  readonly error: HoldfastError;
}

/** Tracks the attempts to write with one grant: which nodes have stored the chunk, and which can still be tried. */
class GrantAttempt {
  readonly granted: GrantedChunk;
  readonly writeCopiesMin: number;
  readonly #confirmed = new Set<number>();
  #places: readonly ChunkPlace[];
  #isChunkIdUsable = true;

  constructor(granted: GrantedChunk) {
    this.granted = granted;
    this.#places = granted.places;
    this.writeCopiesMin = granted.copiesMin;
  }

  get places(): readonly ChunkPlace[] {
    return this.#places;
  }

  get isDone(): boolean {
    return this.#confirmed.size >= this.writeCopiesMin;
  }

  /** Records the outcome of an attempt. Returns the node that failed, if any. */
  note({ confirmedNodeIds, failures }: SendOutcome): FailedNode | undefined {
    for (const nodeId of confirmedNodeIds) this.#confirmed.add(nodeId);
    // A checksum mismatch can mean that a node has other data under this chunk id, so the retry needs a new grant.
    if ([...failures.values()].some(({ kind }) => kind === "checksumMismatch")) this.#isChunkIdUsable = false;
    // When a node fails, the nodes after it in the chain are reported as failed too. Only the first is known to be at
    // fault.
    const nodeId = this.#places.find((place) => failures.has(place.nodeId))?.nodeId;
    const error = nodeId === undefined ? undefined : failures.get(nodeId);
    if (nodeId === undefined || error === undefined) return undefined;
    this.#places = this.#places.filter((place) => place.nodeId !== nodeId);
    return { nodeId, error };
  }

  /** Whether the write can be retried with the remaining nodes of this grant. */
  canRetry(): boolean {
    return this.#isChunkIdUsable && this.#places.length >= this.writeCopiesMin;
  }

  writtenChunk(content: ChunkContent): WrittenChunk {
    return create(WrittenChunkSchema, {
      chunkId: this.granted.chunkId,
      generation: firstGeneration,
      lengthBytes: lengthOf(content.pieces),
      ...content.checksums,
      nodeIds: this.granted.places.map(({ nodeId }) => nodeId),
      confirmedNodeIds: [...this.#confirmed],
    });
  }
}

/** Converts the error of the last failed node into an error for the caller. */
function tooFewReplicas(lastError: HoldfastError | undefined): HoldfastError {
  // Replace the node's message, which is about its own disk, with a message about the cluster as a whole.
  if (lastError?.kind === "noSpace") {
    const message = joinSentences(phrase("The cluster is full. Nothing was stored."), howToMakeRoom);
    return new NodesFullError("noSpace", message, { cause: lastError });
  }
  if (lastError?.kind === "tooBusy") return nodesBusyError(lastError);
  if (lastError !== undefined && forwardedErrorKinds.includes(lastError.kind)) return lastError;
  const summary = phrase("The file was not stored because too few storage nodes are available. Try again in a moment.");
  const message = lastError === undefined ? summary : joinSentences(summary, `(${lastError.message})`);
  return new HoldfastError("unavailable", message, { cause: lastError });
}

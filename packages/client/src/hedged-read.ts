import { create } from "@bufbuild/protobuf";
import { gatewayActor, HoldfastError, sumOf, toHex, unreadableReason, unreadableWords } from "@holdfast/base";
import type { ErrorKind } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import {
  ChunkDataService,
  ChunkFileService,
  ReadChunkRequestSchema,
  ReadExtentRequestSchema,
} from "@holdfast/proto/chunk/v1/chunk";
import { ReportBadReplicaSchema } from "@holdfast/proto/master/v1/content";
import type { ChunkLayout, ChunkPlace } from "@holdfast/proto/master/v1/content";
import type { CallOptions, Network } from "@holdfast/rpc";
import type { Random, Timer, Timers } from "@holdfast/runtime";
import { matchesDigest } from "@holdfast/runtime/hashes";
import { crc32 } from "@node-rs/crc32";
import type { ChunkFrames, WantedChunk } from "./chunk-plan.ts";
import type { LocalReplicas, UnverifiedBytes } from "./local-replicas.ts";
import type { MasterClient } from "./master-client.ts";
import type { OngoingRead, ReplicaChoice } from "./replica-choice.ts";
import { cancelledError, nodesBusyError, toHoldfastError } from "./request-scope.ts";
import type { RequestScope } from "./request-scope.ts";

/** An extent up to this size is read with a single message. This covers every file that is stored in a pack. */
export const smallExtentBytesMax = 128 * 1024;

/**
 * A node is silent if it has sent nothing, in any read, during this many checks. Counting checks instead of time means
 * that a pause of this process is not blamed on the node.
 */
const silentChecksMax = 4;
/** A read hangs if it makes no progress during this many checks, even if its node answers other reads. */
const stalledChecksMax = 20;

/** The time limits for reading one chunk. */
export interface ReadLimits {
  /**
   * How long to wait for a replica before also asking the next one (a hedged read). For the first byte, the reader
   * waits four times as long as the node usually takes, but at least `min` and at most `max`. For the rest of the data,
   * it waits `max`.
   */
  readonly hedgeAfterMs: { readonly min: number; readonly max: number };
  /**
   * How often to check whether a chunk's last replica hangs. It is chosen like `hedgeAfterMs`. Decoding costs several
   * reads, so it starts only after several checks without progress.
   */
  readonly silenceCheckMs: { readonly min: number; readonly max: number };
  /** The timeout for reading from one replica. */
  readonly tryTimeoutMs: number;
}

/** The dependencies and settings of a `HedgedRead`. */
export interface HedgedReadOptions {
  readonly network: Network;
  readonly timers: Timers;
  readonly random: Random;
  readonly logger: Logger;
  readonly masters: Pick<MasterClient, "execute">;
  readonly replicas: ReplicaChoice;
  readonly localReplicas: LocalReplicas | undefined;
  readonly limits: ReadLimits;
  /** The name that identifies this gateway when it reports a damaged replica. */
  readonly owner: string;
}

type ReadCall = CallOptions & { readonly signal: AbortSignal };

interface ReadListeners {
  /** Called when the last replica hangs. The read continues. */
  readonly onLate: () => void;
  /** Called for every replica that fails. */
  readonly onFailure: (() => void) | undefined;
}

/** One read of a chunk from its replicas. If a replica is slow or fails, the next one is asked as well. */
export class HedgedRead {
  readonly #options: HedgedReadOptions;
  readonly #wanted: WantedChunk;
  readonly #scope: RequestScope;
  readonly #listeners: ReadListeners | undefined;
  readonly #untried: ChunkPlace[];
  readonly #attempts = new Map<AbortController, ChunkPlace>();
  readonly #outcome = Promise.withResolvers<ChunkFrames>();
  #isOver = false;
  #hedge: { readonly timer: Timer; readonly place: ChunkPlace } | undefined;
  #silenceCheck: Timer | undefined;
  #messageCount = 0;
  #lastError: HoldfastError | undefined;

  constructor(options: HedgedReadOptions, wanted: WantedChunk, scope: RequestScope, listeners?: ReadListeners) {
    this.#options = options;
    this.#listeners = listeners;
    this.#wanted = wanted;
    this.#scope = scope;
    this.#untried = options.replicas.order(wanted.layout);
  }

  run(): Promise<ChunkFrames> {
    this.#scope.signal.addEventListener("abort", this.#onAbort);
    this.#tryNext();
    return this.#outcome.promise;
  }

  readonly #onAbort = (): void => this.#end(() => this.#outcome.reject(cancelledError()));

  #tryNext(): void {
    const place = this.#untried.shift();
    if (place === undefined) {
      if (this.#attempts.size === 0)
        this.#end(() => this.#outcome.reject(noReadableReplica(this.#wanted.layout, this.#lastError)));
      return;
    }
    const { replicas, limits } = this.#options;
    const ongoing = replicas.begin(place.nodeId);
    this.#hedgeAfter(replicas.lateAfterMs(place.nodeId, limits.hedgeAfterMs), place, () => ongoing.late());
    // `#tryPlace` never rejects; it records errors in the outcome.
    void this.#tryPlace(place, ongoing);
    if (this.#untried.length === 0 && this.#listeners !== undefined) this.#watchForSilence(place, this.#listeners);
  }

  /** Calls `onLate` if the nodes that are being asked fall silent, or if the read hangs. A busy node is not late. */
  #watchForSilence(last: ChunkPlace, { onLate }: ReadListeners): void {
    const { replicas, timers, limits } = this.#options;
    const askedIds = (): readonly number[] => [...this.#attempts.values()].map(({ nodeId }) => nodeId);
    if (askedIds().every((nodeId) => replicas.isSilent(nodeId))) return onLate();
    const countAll = (): number => sumOf(askedIds(), (nodeId) => replicas.messageCountOf(nodeId));
    const intervalMs = replicas.lateAfterMs(last.nodeId, limits.silenceCheckMs);
    let [allCount, ownCount, silentChecks, stalledChecks] = [countAll(), this.#messageCount, 0, 0];
    const check = (): void => {
      silentChecks = countAll() === allCount ? silentChecks + 1 : 0;
      stalledChecks = this.#messageCount === ownCount ? stalledChecks + 1 : 0;
      [allCount, ownCount] = [countAll(), this.#messageCount];
      // A node delays background reads on purpose.
      const isSilent = silentChecks >= silentChecksMax && this.#wanted.isBackground !== true;
      if (isSilent) for (const nodeId of askedIds()) replicas.noteSilence(nodeId);
      if (isSilent || stalledChecks >= stalledChecksMax) onLate();
      else this.#silenceCheck = timers.after(intervalMs, check);
    };
    this.#silenceCheck = timers.after(intervalMs, check);
  }

  /** Schedules a read from the next replica after `ms`, replacing any read that was scheduled before. */
  #hedgeAfter(ms: number, place: ChunkPlace, onLate: () => void): void {
    this.#hedge?.timer.cancel();
    if (this.#untried.length === 0) return;
    const timer = this.#options.timers.after(ms, () => {
      onLate();
      this.#tryNext();
    });
    this.#hedge = { timer, place };
  }

  /** Records a message from a node. After the first one, that node gets more time before another replica is asked. */
  #noteMessage(place: ChunkPlace, ongoing: OngoingRead, isFirst: boolean): void {
    this.#messageCount++;
    ongoing.message();
    if (!isFirst) return;
    ongoing.firstByte();
    if (this.#hedge?.place === place && !this.#isOver)
      this.#hedgeAfter(this.#options.limits.hedgeAfterMs.max, place, () => undefined);
  }

  async #tryPlace(place: ChunkPlace, ongoing: OngoingRead): Promise<void> {
    const cancel = new AbortController();
    this.#attempts.set(cancel, place);
    try {
      const frames = await this.#fetch(place, cancel.signal, ongoing);
      this.#attempts.delete(cancel);
      ongoing.end("read");
      this.#end(() => this.#outcome.resolve(frames));
    } catch (thrown) {
      this.#attempts.delete(cancel);
      ongoing.end(this.#isOver ? "givenUp" : "failed");
      if (this.#isOver) return;
      this.#noteFailure(place, toHoldfastError(thrown));
      this.#tryNext();
    }
  }

  async #fetch(place: ChunkPlace, signal: AbortSignal, ongoing: OngoingRead): Promise<ChunkFrames> {
    const { layout, read, isFromQuarantine = false, isBackground = false } = this.#wanted;
    const { requestId, span } = this.#scope;
    const call = { signal, requestId, span, timeoutMs: this.#options.limits.tryTimeoutMs };
    const onMessage = (isFirst = true): void => this.#noteMessage(place, ongoing, isFirst);
    if (read.isWhole && !isFromQuarantine) {
      const bytes = await (read.lengthBytes <= smallExtentBytesMax && !isBackground
        ? this.#fetchSmall(place, call, ongoing)
        : this.#fetchLocal(place, call, onMessage));
      // If the checksum does not match, read the replica again as a stream. The node verifies a stream itself, so it
      // detects the damage and quarantines its replica.
      if (bytes !== undefined && matchesChecksum(layout, bytes)) return bytes.frames;
    }
    return this.#fetchStream(place, call, onMessage);
  }

  async #fetchSmall({ address }: ChunkPlace, call: ReadCall, ongoing: OngoingRead): Promise<UnverifiedBytes> {
    const { network } = this.#options;
    const { clusterId, layout } = this.#wanted;
    const { chunkId, generation, offsetBytes, lengthBytes } = layout;
    const request = create(ReadExtentRequestSchema, { clusterId, chunkId, generation, offsetBytes, lengthBytes });
    const { data } = await network.client(ChunkFileService, address).readExtent(request, call);
    ongoing.message();
    ongoing.firstByte();
    return { frames: [data] };
  }

  /**
   * Reads a replica from the local disk. Returns undefined if the node is on another machine, or if the extent does not
   * begin at the start of the chunk.
   */
  async #fetchLocal(
    { address }: ChunkPlace,
    call: ReadCall,
    onFirstByte: () => void,
  ): Promise<UnverifiedBytes | undefined> {
    const { clusterId, layout, isBackground = false } = this.#wanted;
    const { chunkId, generation, offsetBytes, lengthBytes } = layout;
    if (offsetBytes !== 0) return undefined;
    return this.#options.localReplicas?.tryRead(
      { address, clusterId, chunkId, generation, lengthBytes, isBackground },
      call,
      onFirstByte,
    );
  }

  async #fetchStream(place: ChunkPlace, call: ReadCall, onMessage: (isFirst: boolean) => void): Promise<ChunkFrames> {
    const { clusterId, layout, read, isFromQuarantine = false, isBackground = false } = this.#wanted;
    const { chunkId, generation } = layout;
    const { lengthBytes } = read;
    const offsetBytes = layout.offsetBytes + read.offsetBytes;
    const request = create(ReadChunkRequestSchema, {
      clusterId,
      chunkId,
      generation,
      offsetBytes,
      lengthBytes,
      isFromQuarantine,
      isBackground,
    });
    const client = this.#options.network.client(ChunkDataService, place.address);
    const frames: Uint8Array[] = [];
    let receivedBytes = 0;
    for await (const { data } of client.readChunk(request, { ...call, dataBytes: lengthBytes })) {
      onMessage(receivedBytes === 0);
      receivedBytes += data.length;
      frames.push(data);
    }
    if (receivedBytes !== lengthBytes)
      throw new HoldfastError("dataLoss", `A node sent ${receivedBytes} bytes instead of ${lengthBytes}.`);
    if (read.isWhole && !matchesChecksum(layout, { frames })) {
      throw new HoldfastError("dataLoss", "A node's replica does not match the checksum of the file's chunk.");
    }
    return frames;
  }

  #noteFailure({ nodeId }: ChunkPlace, error: HoldfastError): void {
    this.#lastError = error;
    this.#listeners?.onFailure?.();
    if (this.#wanted.isFromQuarantine === true) return;
    const { logger } = this.#options;
    const { chunkId } = this.#wanted.layout;
    logger.warn("client.copy_unreadable", {
      nodeId,
      chunkId: String(chunkId),
      kind: error.kind,
      reason: error.message,
    });
    const reason = error.kind === "dataLoss" ? "corrupt" : error.kind === "notFound" ? "missing" : undefined;
    if (reason !== undefined) this.#report(nodeId, reason);
  }

  #report(nodeId: number, reason: "corrupt" | "missing"): void {
    const { masters, random, logger, owner } = this.#options;
    const value = create(ReportBadReplicaSchema, { chunkId: this.#wanted.layout.chunkId, nodeId, reason });
    const scope = {
      requestId: toHex(random.bytes(16)),
      signal: new AbortController().signal,
      actor: gatewayActor(owner),
    };
    masters.execute({ case: "reportBadReplica", value }, scope).catch((failure: unknown) => {
      // A lost report is harmless, because the node also reports the damage in its next heartbeat.
      logger.warn("client.report_failed", { nodeId, reason: String(failure) });
    });
  }

  #end(settle: () => void): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#hedge?.timer.cancel();
    this.#silenceCheck?.cancel();
    this.#scope.signal.removeEventListener("abort", this.#onAbort);
    settle();
    for (const cancel of this.#attempts.keys()) cancel.abort();
  }
}

/**
 * Verifies an extent against its CRC-32, which is much faster than its digest. Chunks from earlier releases have only
 * the digest.
 */
function matchesChecksum(layout: ChunkLayout, { frames, crc32: known }: UnverifiedBytes): boolean {
  if (frames.reduce((sum, frame) => sum + frame.length, 0) !== layout.lengthBytes) return false;
  if (layout.crc32 !== undefined)
    return (known ?? frames.reduce((sum, frame) => crc32(frame, sum), 0)) === layout.crc32;
  return matchesDigest(frames, layout.sha256);
}

/**
 * The node errors that are passed on to the caller. Other errors are not, because they would be misleading: for
 * example, `notFound` from a node does not mean that the file does not exist.
 */
const forwardedErrorKinds: readonly ErrorKind[] = ["dataLoss", "unavailable"];

/** Returns the error for a chunk that could not be read. */
export function noReadableReplica({ unreadable }: ChunkLayout, lastError: HoldfastError | undefined): HoldfastError {
  // The read tries a chunk's nodes even if they are known to be offline. In that case, the user is told that the nodes
  // are offline, which is more useful than the last read error.
  if (lastError !== undefined && unreadableReason(unreadable) !== "away") {
    if (lastError.kind === "tooBusy") return nodesBusyError(lastError);
    if (forwardedErrorKinds.includes(lastError.kind)) return lastError;
  }
  return new HoldfastError("unavailable", unreadableWords.away.message, { cause: lastError });
}

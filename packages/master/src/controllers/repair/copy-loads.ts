import type { ActiveCopy } from "../replication/copy-command.ts";

/** The limits that determine when replicas are created and removed, and how fast. */
export interface RepairLimits {
  /** How long repair waits if a chunk still has two or more replicas, so that a restart causes no copying. */
  readonly delayMs: number;
  /** How long a chunk must have had too many replicas before one is trimmed. */
  readonly extraGraceMs: number;
  /** The number of replicas that one node fetches concurrently. */
  readonly inPerTargetMax: number;
  /** The number of replicas that one node serves concurrently. */
  readonly outPerSourceMax: number;
  /** The number of full chunks queued for each concurrent transfer, so that a node is not idle between two checks. */
  readonly commandsPerPullMax: number;
  /** The time after which an unanswered command is sent again. */
  readonly resendAfterMs: number;
  /** The time after which an unconfirmed replica is requested from another node. */
  readonly giveUpAfterMs: number;
  /** If this fraction of the nodes goes down together, a common cause is assumed and nothing is copied. */
  readonly vanishedShareMax: number;
  /** Nodes that go down within this time of each other count as going down together. */
  readonly vanishedWindowMs: number;
}

/**
 * Up to this many small chunks take the place of one full chunk in a queue. Queues are refilled only once per check, so
 * a limit on the number of commands alone would copy small files far more slowly than the rate limit allows.
 */
const smallChunksPerPlaceMax = 8;

/** Measures the copy commands in progress for each node in full chunks, separately as a target and as a source. */
export class CopyLoads {
  readonly #limits: RepairLimits;
  readonly #chunkSizeBytes: number;
  readonly #taken = new Map<number, number>();
  readonly #given = new Map<number, number>();
  readonly #comingBytes = new Map<number, number>();

  constructor(active: readonly ActiveCopy[], limits: RepairLimits, chunkSizeBytes: number) {
    this.#limits = limits;
    this.#chunkSizeBytes = chunkSizeBytes;
    for (const { sourceId, targetId, lengthBytes } of active) this.note(sourceId, targetId, lengthBytes);
  }

  /** Returns the load of the commands that have the node as their preferred source. */
  givenBy(nodeId: number): number {
    return this.#given.get(nodeId) ?? 0;
  }

  /** Returns the total size of the chunks that the node has been told to fetch. */
  bytesComingTo(nodeId: number): number {
    return this.#comingBytes.get(nodeId) ?? 0;
  }

  /** Whether the node may be the source of another copy. */
  mayGive(nodeId: number): boolean {
    return this.givenBy(nodeId) < this.#limits.outPerSourceMax * this.#limits.commandsPerPullMax;
  }

  /** Whether the node may be the target of another copy. */
  mayTake(nodeId: number): boolean {
    return (this.#taken.get(nodeId) ?? 0) < this.#limits.inPerTargetMax * this.#limits.commandsPerPullMax;
  }

  /** Counts a new command. */
  note(sourceId: number, targetId: number, lengthBytes: number): void {
    const load = Math.max(1 / smallChunksPerPlaceMax, Math.min(1, lengthBytes / this.#chunkSizeBytes));
    this.#given.set(sourceId, this.givenBy(sourceId) + load);
    this.#taken.set(targetId, (this.#taken.get(targetId) ?? 0) + load);
    this.#comingBytes.set(targetId, this.bytesComingTo(targetId) + lengthBytes);
  }
}

import { create } from "@bufbuild/protobuf";
import {
  gatewayActor,
  grantChunksMax,
  ignoreHoldfastError,
  ignoringKinds,
  isHoldfastError,
  must,
  toHex,
} from "@holdfast/base";
import { GrantChunksSchema, ReleaseChunksSchema } from "@holdfast/proto/master/v1/content";
import type { ChunkPlace, GrantChunks } from "@holdfast/proto/master/v1/content";
import type { Clock, Random } from "@holdfast/runtime";
import type { CommandOptions, MasterClient } from "./master-client.ts";
import { cancelledError } from "./request-scope.ts";

/** A chunk id with the nodes to write it to, in forwarding order. */
export interface GrantedChunk {
  readonly chunkId: bigint;
  readonly places: readonly ChunkPlace[];
  /** The number of replicas that must be durable for the write to succeed. */
  readonly copiesMin: number;
  /**
   * The latest time at which a write may start, on the monotonic clock. A later write might not be committed before the
   * grant expires.
   */
  readonly usableUntilMs: number;
}

/** The dependencies of a `GrantPool`. */
export interface GrantPoolOptions {
  readonly masters: Pick<MasterClient, "execute">;
  readonly clock: Clock;
  readonly random: Random;
  /** The name of the gateway or client that writes the chunks. */
  readonly owner: string;
  /** Whether the node at this address runs on the writer's machine. By default, no node does. */
  readonly isLocal?: (address: string) => boolean;
}

/** How long to avoid a node after a failure. */
const avoidMs = 30_000;
const batchCountMin = 4;
const batchCountMax = 64;
/**
 * The fraction of a grant's lifetime during which the pool gives its chunk ids to writers. The remaining time is
 * reserved for writing and committing the chunks.
 */
const usableLifeShare = 0.5;

interface Waiter {
  resolve(chunk: GrantedChunk): void;
  reject(error: unknown): void;
}

/**
 * Requests chunk ids in advance. The batch size doubles when writers have to wait, and shrinks when grants expire
 * unused. When a node fails, unused grants that include the node are dropped, and new grants avoid it for a while.
 */
export class GrantPool {
  readonly #options: GrantPoolOptions;
  readonly #avoidUntilMs = new Map<number, number>();
  readonly #waiters: Waiter[] = [];
  #free: GrantedChunk[] = [];
  /** How far the wall clock was ahead of the monotonic clock at the last request for grants. */
  #wallOffsetMs = 0;
  /** The nodes that the leader considered slow when it issued the latest grant. */
  #slowNodeIds: readonly number[] = [];
  #batchCount = batchCountMin;
  #isFetching = false;
  #isFetchOutdated = false;

  constructor(options: GrantPoolOptions) {
    this.#options = options;
  }

  /** Returns the next chunk. Throws `cancelled`, `noSpace`, `unavailable` or another `GrantChunks` error. */
  take(signal: AbortSignal): Promise<GrantedChunk> {
    if (signal.aborted) return Promise.reject(cancelledError());
    this.#dropExpired();
    const chunk = this.#waiters.length === 0 ? this.#takeBest() : undefined;
    if (chunk !== undefined) {
      if (this.#free.length < this.#batchCount / 2) this.#fetch();
      return Promise.resolve(chunk);
    }
    return new Promise((resolve, reject) => {
      const waiter: Waiter = {
        resolve(granted) {
          signal.removeEventListener("abort", onAbort);
          resolve(granted);
        },
        reject(error) {
          signal.removeEventListener("abort", onAbort);
          reject(error);
        },
      };
      this.#waiters.push(waiter);
      const onAbort = (): void => {
        this.#waiters.splice(this.#waiters.indexOf(waiter), 1);
        reject(cancelledError());
      };
      signal.addEventListener("abort", onAbort, { once: true });
      this.#fetch();
    });
  }

  /** Requests a chunk id for a pack that replaces another pack on the same nodes. Passes on `GrantChunks` errors. */
  async takeInPlaceOf(replacedPackId: bigint, signal: AbortSignal): Promise<GrantedChunk> {
    const [chunk] = await this.#ask({ count: 1, replacedPackId }, signal);
    return this.#inChainOrder(must(chunk, "a grant has a chunk"));
  }

  /** Tells the leader that nodes have no room for a granted chunk. Returns whether the leader is freeing space. */
  async reportFullNodes(signal: AbortSignal): Promise<boolean> {
    const granted = await this.#ask({ count: 1, areNodesFull: true }, signal).catch(ignoringKinds("noSpace"));
    if (granted !== undefined) this.#free.push(...granted);
    return granted !== undefined;
  }

  /**
   * Tells the masters that these chunks will not be committed, so that their data can be deleted. It does not wait for
   * an answer. If the call fails, the chunks are deleted when their grant expires.
   */
  release(chunkIds: readonly bigint[]): void {
    for (let start = 0; start < chunkIds.length; start += grantChunksMax) {
      const value = create(ReleaseChunksSchema, { chunkIds: chunkIds.slice(start, start + grantChunksMax) });
      this.#options.masters.execute({ case: "releaseChunks", value }, this.#scope()).catch(ignoreHoldfastError);
    }
  }

  /** Drops the unused grants that include this node, and keeps the node out of new grants for a while. */
  noteFailed(nodeId: number): void {
    this.#avoidUntilMs.set(nodeId, this.#options.clock.monotonicMs() + avoidMs);
    this.#free = this.#free.filter(({ places }) => places.every((place) => place.nodeId !== nodeId));
  }

  /**
   * Drops all unused grants, which later expire on the masters. If a batch has already been requested, it is used only
   * for the callers that are waiting now.
   */
  dropAll(): void {
    this.#free = [];
    this.#isFetchOutdated = true;
  }

  /** Whether the node failed recently. */
  isAvoided(nodeId: number): boolean {
    return (this.#avoidUntilMs.get(nodeId) ?? 0) > this.#options.clock.monotonicMs();
  }

  /** Takes the free chunk with the fewest avoided nodes, choosing the oldest if there is a tie. */
  #takeBest(): GrantedChunk | undefined {
    const avoidedCounts = this.#free.map(({ places }) => places.filter(({ nodeId }) => this.isAvoided(nodeId)).length);
    const [best] = this.#free.splice(avoidedCounts.indexOf(Math.min(...avoidedCounts)), 1);
    return best && this.#inChainOrder(best);
  }

  /**
   * Orders a chunk's nodes for the chain. Nodes on this machine come first, because the data reaches them without
   * crossing the network. Slow and avoided nodes come last, even on this machine, because a node delays all nodes after
   * it.
   */
  #inChainOrder(chunk: GrantedChunk): GrantedChunk {
    const rankOf = ({ nodeId, address }: ChunkPlace): number => {
      if (this.isAvoided(nodeId)) return 3;
      if (this.#slowNodeIds.includes(nodeId)) return 2;
      return this.#options.isLocal?.(address) === true ? 0 : 1;
    };
    return { ...chunk, places: chunk.places.toSorted((left, right) => rankOf(left) - rankOf(right)) };
  }

  #dropExpired(): void {
    const { clock } = this.#options;
    // The monotonic clock stops while the machine is suspended, but the grants still expire.
    const nowMs = Math.max(clock.monotonicMs(), clock.wallMs() - this.#wallOffsetMs);
    const usable = this.#free.filter(({ usableUntilMs }) => usableUntilMs > nowMs);
    if (usable.length < this.#free.length) this.#batchCount = Math.max(batchCountMin, this.#batchCount / 2);
    this.#free = usable;
  }

  #fetch(): void {
    if (this.#isFetching) return;
    this.#isFetching = true;
    this.#isFetchOutdated = false;
    void this.#fetchBatch();
  }

  /** Requests a batch of grants. It never rejects: the waiting callers receive the error instead. */
  async #fetchBatch(): Promise<void> {
    // Callers are waiting, so the last batch was too small.
    if (this.#waiters.length > 0) this.#batchCount = Math.min(batchCountMax, this.#batchCount * 2);
    try {
      const granted = await this.#grant(Math.min(grantChunksMax, Math.max(this.#batchCount, this.#waiters.length)));
      this.#free.push(...granted);
      while (this.#free.length > 0 && this.#waiters.length > 0) {
        this.#waiters.shift()?.resolve(must(this.#takeBest(), "a chunk is free"));
      }
      if (this.#isFetchOutdated) this.#free = [];
    } catch (error) {
      for (const waiter of this.#waiters.splice(0)) waiter.reject(error);
    } finally {
      this.#isFetching = false;
    }
    if (this.#waiters.length > 0) this.#fetch();
  }

  async #grant(count: number): Promise<GrantedChunk[]> {
    const avoidNodeIds = [...this.#avoidUntilMs.keys()].filter((nodeId) => this.isAvoided(nodeId));
    try {
      return await this.#ask({ count, avoidNodeIds });
    } catch (error) {
      // The cluster has too few usable nodes if those that failed recently are excluded, so ask again and allow them.
      if (avoidNodeIds.length === 0 || !isHoldfastError(error, "unavailable", "noSpace")) throw error;
      return this.#ask({ count });
    }
  }

  async #ask(
    request: Pick<GrantChunks, "count"> &
      Partial<Pick<GrantChunks, "avoidNodeIds" | "replacedPackId" | "areNodesFull">>,
    signal?: AbortSignal,
  ): Promise<GrantedChunk[]> {
    const { masters, clock, owner } = this.#options;
    const value = create(GrantChunksSchema, { ...request, gateway: owner });
    const askedAtMs = clock.monotonicMs();
    this.#wallOffsetMs = clock.wallMs() - askedAtMs;
    const { outcome } = await masters.execute({ case: "grantChunks", value }, this.#scope(signal));
    const grant = must(outcome?.grant, "a grant's outcome holds the grant");
    this.#slowNodeIds = grant.slowNodeIds;
    const usableUntilMs = askedAtMs + Number(grant.lifetimeMs) * usableLifeShare;
    return grant.chunks.map(({ chunkId, places }) => ({ chunkId, places, usableUntilMs, copiesMin: grant.copiesMin }));
  }

  /** Creates the options for a command that does not belong to a user's request. */
  #scope(signal = new AbortController().signal): CommandOptions {
    const { random, owner } = this.#options;
    return {
      requestId: toHex(random.bytes(16)),
      signal,
      actor: gatewayActor(owner),
    };
  }
}

import type { ClientId } from "../client-id.ts";
import { ClientTree } from "./client-tree.ts";

export interface FairQueueLimits {
  /** The maximum number of waiting items for one top-level client, such as an account or all of an account's links. */
  readonly perClientMax: number;
  readonly totalMax: number;
}

/**
 * A bounded queue that serves clients in round-robin order, and each client's items in the order in which they arrived.
 * When the queue is full, an item is dropped from the client that has the most items, so a flood of requests from one
 * client never keeps other clients out. Items must be distinct.
 */
export class FairQueue<T> {
  readonly #limits: FairQueueLimits;
  readonly #tree = new ClientTree<T>();

  constructor(limits: FairQueueLimits) {
    this.#limits = limits;
  }

  get size(): number {
    return this.#tree.weight;
  }

  /** Returns all items, oldest first. */
  items(): Iterable<T> {
    return this.#tree.items();
  }

  /** Returns the number of waiting items that belong to the same top-level client as `client`. */
  countOf(client: ClientId): number {
    return this.#tree.weightsOf(client)[0] ?? 0;
  }

  has(item: T): boolean {
    return this.#tree.has(item);
  }

  /**
   * Adds an item. If the queue then exceeds a limit, the newest item of the client with the most items is removed and
   * returned, and the caller must refuse it. The removed item may be the one that was just added.
   */
  push(client: ClientId, item: T): T | undefined {
    const tree = this.#tree;
    tree.set(item, client);
    const isOverOwnLimit = this.countOf(client) > this.#limits.perClientMax;
    if (!isOverOwnLimit && tree.weight <= this.#limits.totalMax) return undefined;
    const dropped = [...tree.itemsOfLargest(isOverOwnLimit ? client : undefined)].at(-1) ?? item;
    tree.delete(dropped);
    return dropped;
  }

  /** Removes and returns the next item. A client whose oldest item is not ready is skipped and keeps its place. */
  shift(isReady: (item: T) => boolean = () => true): T | undefined {
    return this.#tree.takeInTurn(isReady);
  }

  /** Removes an item, for example because its request was cancelled. Returns false if it was not waiting. */
  delete(item: T): boolean {
    return this.#tree.delete(item);
  }
}

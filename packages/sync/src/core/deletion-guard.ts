import { minuteMs } from "@holdfast/base";
import { otherSide, type Side } from "./nodes.ts";
import type { Trees } from "./trees.ts";

const freeCountMax = 20;
const examplesMax = 3;
/** Deletions that follow each other within this time count together, because deleting a large folder takes a while. */
const seriesGapMs = 10 * minuteMs;

/** A deletion that waits for the user. `side` is the side on which the files would be deleted. */
export interface HeldDeletion {
  readonly side: Side;
  readonly fileCount: number;
  /** The paths of the first few files and folders that have disappeared. */
  readonly examplePaths: readonly string[];
}

/** Holds deletions back if they concern over half of the files, and more than 20. */
export class DeletionGuard {
  readonly #trees: Trees;
  readonly #series = { local: { count: 0, atMs: 0 }, remote: { count: 0, atMs: 0 } };
  readonly #confirmedIds = new Set<number>();

  constructor(trees: Trees) {
    this.#trees = trees;
  }

  /** Returns the deletions that must wait at a monotonic time. */
  listHeld(nowMs: number): HeldDeletion[] {
    return (["local", "remote"] as const).flatMap((side) => {
      const fileCount = this.#listDoomed(side).filter((id) => !this.#confirmedIds.has(id)).length;
      const earlierCount = this.#countInSeries(side, nowMs);
      if (fileCount === 0 || fileCount + earlierCount <= freeCountMax) return [];
      const syncedCount = [...this.#trees.allSynced()].filter(({ kind }) => kind === "file").length;
      if (fileCount + earlierCount <= (syncedCount + earlierCount) / 2) return [];
      const [tree, other] = [this.#trees.of(side), this.#trees.of(otherSide[side])];
      const tops = this.#trees.missingOn(otherSide[side]).filter(({ id }) => other.get(tree.get(id)?.parentId));
      return [{ side, fileCount, examplePaths: tops.slice(0, examplesMax).map(({ id }) => tree.pathOf(id)) }];
    });
  }

  /** Call this before a node is deleted. */
  noteDeletion(side: Side, id: number, nowMs: number): void {
    const [tree, top] = [this.#trees.of(side), this.#trees[side].get(id)];
    const nodes = top === undefined ? [] : tree.subtreeOf(top);
    const count = nodes.filter((node) => node.kind === "file" && !this.#confirmedIds.has(node.id)).length;
    this.#series[side] = { count: this.#countInSeries(side, nowMs) + count, atMs: nowMs };
  }

  /** Lets the held deletions on a side proceed. */
  confirm(side: Side): void {
    for (const id of this.#listDoomed(side)) this.#confirmedIds.add(id);
    this.#series[side].count = 0;
  }

  /** Lets the items that would be deleted on a side count as new, so that they return to the other side. */
  restore(side: Side): void {
    for (const { id } of this.#trees.missingOn(otherSide[side])) this.#trees.forget(id);
  }

  #countInSeries(side: Side, nowMs: number): number {
    const { count, atMs } = this.#series[side];
    return nowMs - atMs < seriesGapMs ? count : 0;
  }

  #listDoomed(side: Side): number[] {
    const missing = this.#trees.missingOn(otherSide[side]);
    return missing.filter(({ id, kind }) => kind === "file" && this.#trees[side].get(id)).map(({ id }) => id);
  }
}

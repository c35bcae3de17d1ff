import { controllerActor, ok } from "@holdfast/base";
import { giveWay, keepingBucketIds, keptBytesToFree } from "@holdfast/domain/changes";
import type { TableReader } from "@holdfast/domain/store";
import type { FreedSpace } from "./freed-space.ts";
import type { Submitter } from "./submission.ts";

/** The upload that needs the space waits for these batches. */
const batchesMax = 100;

/** Deletes objects that S3 clients have overwritten or deleted, when the nodes have no room for an upload. */
export class KeptSpace {
  readonly #applied: TableReader;
  readonly #submitter: Submitter;
  readonly #freedSpace: Pick<FreedSpace, "isComingFromFiles">;
  #round: Promise<void> | undefined;

  constructor(applied: TableReader, submitter: Submitter, freedSpace: Pick<FreedSpace, "isComingFromFiles">) {
    this.#applied = applied;
    this.#submitter = submitter;
    this.#freedSpace = freedSpace;
  }

  /** Frees some space, unless that of deleted files is still on its way. Returns whether any such space is coming. */
  async giveWay(): Promise<boolean> {
    if (!this.#freedSpace.isComingFromFiles()) this.#round ??= this.#free().finally(() => (this.#round = undefined));
    await this.#round;
    return this.#freedSpace.isComingFromFiles();
  }

  async #free(): Promise<void> {
    let neededBytes = keptBytesToFree(this.#applied);
    for (let count = 0; count < batchesMax && neededBytes > 0; count++) {
      const { events } = await this.#submitter.submit({
        actor: controllerActor("kept-objects"),
        decide(tables, { atMs }) {
          const given = giveWay(tables, keepingBucketIds(tables), { neededBytes, atMs });
          neededBytes -= given.freedBytes;
          return ok({ events: given.events, outcome: {} });
        },
      });
      if (events.length === 0) return;
    }
  }
}

import { controllerActor, ok } from "@holdfast/base";
import { giveWay, keepingBucketIds, keptBytesToFree } from "@holdfast/domain/changes";
import type { TableReader } from "@holdfast/domain/store";
import type { Submitter } from "./submission.ts";

/** The upload that needs the space waits for these batches. */
const batchesMax = 100;

/** Deletes some of the objects that S3 clients have overwritten or deleted, because the nodes have no room for an upload. */
export async function freeKeptObjects(applied: TableReader, submitter: Submitter): Promise<void> {
  let neededBytes = keptBytesToFree(applied);
  for (let count = 0; count < batchesMax && neededBytes > 0; count++) {
    const { events } = await submitter.submit({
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

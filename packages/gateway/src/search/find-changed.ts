import { create } from "@bufbuild/protobuf";
import { FindChangedEntriesRequestSchema } from "@holdfast/proto/master/v1/search";
import type { WorkDeps } from "./background-work.ts";
import type { ChangePosition } from "./search-index.ts";

/** See `FindChangedEntriesResponse`. */
interface NextChanges {
  readonly position: ChangePosition;
  readonly afterEntryId: number | undefined;
  readonly isPurging: boolean;
}

/** Skips the entries after `afterEntryId` that have not changed since a position. The masters' errors are passed on. */
export async function findChanged(
  { masters, signal }: WorkDeps,
  since: ChangePosition | undefined,
  afterEntryId: number,
): Promise<NextChanges> {
  const request = create(FindChangedEntriesRequestSchema, {
    epoch: since?.epoch ?? "",
    index: BigInt(since?.index ?? 0),
    afterEntryId: BigInt(afterEntryId),
  });
  const answer = await masters.queries.findChangedEntries(request, { signal });
  return {
    position: { epoch: answer.epoch, index: Number(answer.index) },
    afterEntryId: answer.afterEntryId === undefined ? undefined : Number(answer.afterEntryId),
    isPurging: answer.isPurging,
  };
}

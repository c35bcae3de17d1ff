import { create } from "@bufbuild/protobuf";
import { isHoldfastError, must } from "@holdfast/base";
import { type ExecuteResponse, GetEntryRequestSchema } from "@holdfast/proto/master/v1/master";
import { type Entry, EntrySchema } from "@holdfast/proto/model/v1/model";
import { seenBy } from "./actor.ts";
import type { Caller, Masters, RequestScope } from "./ports.ts";

/** A committed change. */
export interface DoneChange {
  readonly caller: Caller;
  readonly entryId: bigint;
  readonly done: Pick<ExecuteResponse, "index" | "outcome" | "entry">;
}

/**
 * Returns the entry after a change. If it was deleted since, the change still succeeded, so an entry with only id, name
 * and revision is returned.
 */
export async function entryAfter(
  masters: Masters,
  { caller, entryId, done }: DoneChange,
  scope: RequestScope,
): Promise<Entry> {
  if (done.entry !== undefined) return done.entry;
  // Masters of earlier releases don't send it along.
  const request = create(GetEntryRequestSchema, { ...seenBy(caller), entryId, atLeastIndex: done.index });
  try {
    return must((await masters.queries.getEntry(request, scope)).entry, "a found entry is in the answer");
  } catch (thrown) {
    if (!isHoldfastError(thrown, "notFound")) throw thrown;
    return create(EntrySchema, { entryId, name: done.outcome?.name ?? "", revision: done.index });
  }
}

import { create } from "@bufbuild/protobuf";
import { isHoldfastError, must } from "@holdfast/base";
import type { ExecuteResponse } from "@holdfast/proto/master/v1/master";
import { type Entry, EntrySchema } from "@holdfast/proto/model/v1/model";
import type { Requester } from "./requester.ts";

/**
 * Returns the entry after a change. If it was deleted since, the change still succeeded, so an entry with only id, name
 * and revision is returned.
 */
export async function entryAfter({ query }: Requester, done: ExecuteResponse): Promise<Entry> {
  if (done.entry !== undefined) return done.entry;
  // Masters of earlier releases don't send it along.
  const { entryId, name } = must(done.outcome, "a change of an entry has an outcome");
  try {
    const { entry } = await query("getEntry", { entryId, atLeastIndex: done.index });
    return must(entry, "a found entry is in the answer");
  } catch (thrown) {
    if (!isHoldfastError(thrown, "notFound")) throw thrown;
    return create(EntrySchema, { entryId, name, revision: done.index });
  }
}

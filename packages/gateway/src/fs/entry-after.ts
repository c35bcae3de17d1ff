import { create } from "@bufbuild/protobuf";
import { must } from "@holdfast/base";
import type { ExecuteResponse } from "@holdfast/proto/master/v1/commands";
import { type Entry, EntrySchema } from "@holdfast/proto/model/v1/model";

/**
 * Returns the entry as it is after a change. If the entry has been deleted since then, the change still counts as
 * successful, and the result has only an id, a name and a revision.
 */
export function entryAfter(done: ExecuteResponse): Entry {
  const { entryId, name } = must(done.outcome, "a change of an entry has an outcome");
  return done.entry ?? create(EntrySchema, { entryId, name, revision: done.index });
}

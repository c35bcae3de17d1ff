import { create } from "@bufbuild/protobuf";
import { must } from "@holdfast/base";
import type { ExecuteResponse } from "@holdfast/proto/master/v1/commands";
import { type Entry, EntrySchema } from "@holdfast/proto/model/v1/model";

/**
 * Returns the entry after a change. If it was deleted since, the change still succeeded, so an entry with only id, name
 * and revision is returned.
 */
export function entryAfter(done: ExecuteResponse): Entry {
  const { entryId, name } = must(done.outcome, "a change of an entry has an outcome");
  return done.entry ?? create(EntrySchema, { entryId, name, revision: done.index });
}

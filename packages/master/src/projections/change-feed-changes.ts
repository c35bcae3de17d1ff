import { create } from "@bufbuild/protobuf";
import { ChangeSchema, type Change } from "@holdfast/proto/master/v1/master";
import type { Entry, Node } from "@holdfast/proto/model/v1/model";
import { changesOfEvent } from "../domain/features.ts";
import { readWireEntry } from "../domain/files/entries/entry-message.ts";
import type { DomainEvent } from "../domain/kernel/events.ts";
import type { FeedChange } from "../domain/kernel/feature.ts";
import type { TableReader } from "../domain/store/tables.ts";
import { messageOf } from "@holdfast/proto/plain";

/** A committed batch, and the state right after it. */
export interface ChangedBatch {
  readonly events: readonly DomainEvent[];
  readonly tables: TableReader;
}

/** The changes that watchers get for a batch, as its events declare them: at most one for each entry, node and account. */
export function changesOf(batch: ChangedBatch, nodeOf: (nodeId: number) => Node | undefined): readonly Change[] {
  /** By entry id: the folder before the batch; 0 = the entry is new, undefined = it did not move. */
  const entries = new Map<number, number | undefined>();
  const others = new Map<string, Exclude<FeedChange, { kind: "entry" }> & { readonly parentId?: number }>();
  for (const event of batch.events)
    for (const change of changesOfEvent(event, batch.tables)) {
      if (change.kind === "entry") {
        if (!entries.has(change.entryId)) entries.set(change.entryId, change.sourceParentId);
      } else if (change.kind === "entryGone") {
        others.set(JSON.stringify(change), { ...change, parentId: entries.get(change.entryId) ?? 0 });
        entries.delete(change.entryId);
      } else others.set(JSON.stringify(change), change);
    }
  const changes: Change[] = [];
  for (const [entryId, sourceParentId] of entries) {
    const entry = readWireEntry(batch.tables, entryId);
    if (entry !== undefined) changes.push(entryChange(entry, BigInt(sourceParentId ?? entry.parentId)));
  }
  for (const change of others.values()) {
    const node = change.kind === "node" ? nodeOf(change.nodeId) : undefined;
    if (node !== undefined) changes.push(create(ChangeSchema, { change: { case: "node", value: { node } } }));
    else if (change.kind !== "node")
      changes.push(messageOf(ChangeSchema, { change: { case: change.kind, value: change } }));
  }
  return changes;
}

/** Not by `create`, which takes several times as long. */
function entryChange(entry: Entry, sourceParentId: bigint): Change {
  return {
    $typeName: "holdfast.master.v1.Change",
    change: { case: "entry", value: { $typeName: "holdfast.master.v1.EntryChanged", entry, sourceParentId } },
  };
}

import { must } from "@holdfast/base";
import type { EventOf } from "../../kernel/events.ts";
import { idPart } from "../../store/key-codec.ts";
import { orderedFamily, orderedPage, orderedRemove, type OrderedSet } from "../../store/ordered-index.ts";
import { defineTable, type TableReader, type Tables } from "../../store/tables.ts";
import { idAtEnd, idKey } from "../../store/time-key.ts";
import {
  blob,
  later,
  listOf,
  nested,
  optionalFlag,
  optionalUint,
  record,
  text,
  uint,
} from "../../store/value-codec.ts";

/** The copy of a folder that is not complete yet. */
export type RunningCopy = Omit<EventOf<"copyAdvanced">, "kind"> & {
  /** With `trashesSource`: the log index at which it began; undefined in its first step. */
  readonly startIndex?: number | undefined;
};

/** See `holdfast.events.v1.CopyCursor`. */
export type CopyCursor = RunningCopy["cursors"][number];

interface FolderCopyRecord extends Omit<RunningCopy, "entryId"> {
  readonly stepCount: number;
  /** Why it ended incomplete; empty while it runs. */
  readonly failure: string;
}

/** Copies of folders that are running or have ended incomplete; key: the new folder. */
export const folderCopyTable = defineTable({
  name: "folderCopy",
  tag: 0x1c,
  keyParts: [idPart],
  value: record<FolderCopyRecord>({
    userId: uint,
    cursors: listOf(nested<CopyCursor>({ sourceId: uint, targetId: uint, afterKey: blob })),
    stepCount: uint,
    failure: text,
    trashesSource: later(optionalFlag),
    startIndex: later(optionalUint),
  }),
});

/** The new folders of running copies; keys by `idKey`. */
export const runningSet: OrderedSet = { family: orderedFamily.runningCopies, group: 0 };

/** All running copies, those with the fewest steps first. */
export function runningCopies(tables: TableReader): readonly RunningCopy[] {
  return orderedPage(tables, runningSet, { offset: 0, limit: Infinity })
    .map(idAtEnd)
    .map((entryId) => ({ entryId, ...must(tables.get(folderCopyTable, [entryId]), "a running copy has a row") }))
    .toSorted((one, other) => one.stepCount - other.stepCount);
}

/** Removes what is known about the copy that made a folder, if anything. */
export function forgetCopy(tables: Tables, entryId: number): void {
  if (tables.get(folderCopyTable, [entryId]) === undefined) return;
  tables.delete(folderCopyTable, [entryId]);
  orderedRemove(tables, runningSet, idKey(entryId));
}

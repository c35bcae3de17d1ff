import { must } from "@holdfast/base";
import type { EventOf } from "../../kernel/events.ts";
import { idPart } from "../../store/key-codec.ts";
import { orderedFamily, orderedRemove, type OrderedSet } from "../../store/ordered-index.ts";
import { defineTable, type TableReader, type Tables } from "../../store/tables.ts";
import { idKey } from "../../store/time-key.ts";
import {
  blob,
  later,
  listOf,
  nested,
  optionalBlob,
  optionalFlag,
  optionalOf,
  optionalUint,
  record,
  text,
  uint,
} from "../../store/value-codec.ts";
import { firstIds } from "../../tree/entries/ids.ts";

/** A folder copy that is still in progress. */
export type RunningCopy = Omit<EventOf<"copyAdvanced">, "kind"> & {
  /**
   * The log index at which the copy started. It is set only if `trashesSource` is set, and only after the first step.
   */
  readonly startIndex?: number | undefined;
  /** The action that started the copy. See `AccountPrincipal.actionId`. */
  readonly actionId?: number | undefined;
};

/** See `holdfast.events.v1.CopyCursor`. */
export type CopyCursor = RunningCopy["cursors"][number];

/** See `holdfast.model.v1.LinkVisitor`. */
export type LinkVisitor = NonNullable<RunningCopy["visitor"]>;

interface FolderCopyRecord extends Omit<RunningCopy, "entryId"> {
  readonly stepCount: number;
  /** The reason why the copy stopped early, or empty while it is running. */
  readonly failure: string;
}

/** The folder copies that are running or have stopped early; key: the id of the new folder. */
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
    deviceId: later(optionalUint),
    actionId: later(optionalUint),
    credentialSha256: later(optionalBlob),
    visitor: later(optionalOf(nested<LinkVisitor>({ linkId: uint, visitorId: uint, passwordRevision: uint }))),
  }),
});

/** The new folders of running copies; keys by `idKey`. */
export const runningSet: OrderedSet = { family: orderedFamily.runningCopies, group: 0 };

/** Returns all running copies, starting with those that have had the fewest steps. */
export function runningCopies(tables: TableReader): readonly RunningCopy[] {
  return firstIds(tables, runningSet, Infinity)
    .map((entryId) => ({ entryId, ...must(tables.get(folderCopyTable, [entryId]), "a running copy has a row") }))
    .toSorted((one, other) => one.stepCount - other.stepCount);
}

/** Deletes the record of the copy that created a folder, if there is one. */
export function forgetCopy(tables: Tables, entryId: number): void {
  if (tables.get(folderCopyTable, [entryId]) === undefined) return;
  tables.delete(folderCopyTable, [entryId]);
  orderedRemove(tables, runningSet, idKey(entryId));
}

import { create } from "@bufbuild/protobuf";
import { HoldfastError } from "@holdfast/base";
import {
  GetTreeResponseSchema,
  TreeEntrySchema,
  type GetTreeRequest,
  type GetTreeResponse,
  type TreeEntry,
} from "@holdfast/proto/master/v1/master";
import { EntryKind } from "@holdfast/proto/model/v1/model";
import { findAlive } from "../../domain/files/entries/access.ts";
import { childrenSet, entryKind, entryTable } from "../../domain/files/entries/state.ts";
import { readVersion } from "../../domain/files/entries/versions.ts";
import { orderedPage } from "../../domain/store/ordered-index.ts";
import type { TableReader } from "../../domain/store/tables.ts";
import { idAtEnd } from "../../domain/store/time-key.ts";
import { requestInteger } from "../../domain/kernel/request.ts";
import { absent, principalOf } from "./entry-queries.ts";

/** Entries of one answer, which must fit into one message. */
const entriesMax = 200_000;
/** Entries read before other work gets a turn. */
const sliceEntries = 500;
const pageEntries = 1000;

/**
 * A folder with everything below it. Reads a snapshot, so the answer shows one moment although the generator pauses.
 */
export function* getTree(
  view: TableReader,
  request: GetTreeRequest,
  index: bigint,
): Generator<undefined, GetTreeResponse, undefined> {
  const entries: TreeEntry[] = [];
  for (const wanted of request.entryIds) {
    const entryId = requestInteger(wanted, "entry_ids");
    if (!findAlive(view, entryId, principalOf(request), "read").ok) throw absent("One of the files or folders");
    for (const entry of walk(view, entryId, 0)) {
      if (entries.length === entriesMax)
        throw new HoldfastError(
          "tooLarge",
          `More than ${entriesMax} files and folders are too many at once. Choose fewer.`,
        );
      entries.push(entry);
      if (entries.length % sliceEntries === 0) yield;
    }
  }
  return create(GetTreeResponseSchema, { entries, index });
}

function* walk(view: TableReader, entryId: number, depth: number): Generator<TreeEntry, void, undefined> {
  const entry = view.get(entryTable, [entryId]);
  if (entry === undefined) return;
  const isFolder = entry.kind === entryKind.folder;
  const version = isFolder ? undefined : readVersion(view, entry.versionId);
  const modifiedAtMs = entry.modifiedAtMs === 0 ? (version?.createdAtMs ?? entry.createdAtMs) : entry.modifiedAtMs;
  yield create(TreeEntrySchema, {
    entryId: BigInt(entryId),
    depth,
    name: entry.name,
    kind: isFolder ? EntryKind.FOLDER : EntryKind.FILE,
    versionId: BigInt(entry.versionId),
    sizeBytes: BigInt(entry.sizeBytes),
    modifiedAtMs: BigInt(modifiedAtMs),
    ...(version?.crc32 === undefined ? {} : { crc32: version.crc32 }),
  });
  if (!isFolder) return;
  for (let offset = 0; offset < entry.childCount; offset += pageEntries)
    for (const key of orderedPage(view, childrenSet(entryId), { offset, limit: pageEntries }))
      yield* walk(view, idAtEnd(key), depth + 1);
}

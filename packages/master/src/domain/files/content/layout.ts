import { HoldfastError, ok } from "@holdfast/base";
import type { ChunkLayout, GetFileLayoutRequest, GetFileLayoutResponse } from "@holdfast/proto/master/v1/content";
import { chunkAvailability } from "../../cluster/chunks/availability.ts";
import { type Slices, type QueryContext, type RankPlaces, type Resource } from "../../kernel/feature.ts";
import { absent, notFound } from "../../kernel/refusals.ts";
import { requestInteger } from "../../kernel/request.ts";
import { clusterTable } from "../../kernel/state.ts";
import type { TableReader } from "../../store/tables.ts";
import { extentsOf, type Extent } from "../changes/version-content.ts";
import { aliveEntry, anyEntry, type EntryRef, mayReadHistory, type View } from "../tree/access.ts";
import { entryTable } from "../tree/entries.ts";
import { unreadableToWire } from "../tree/entry-message.ts";
import { entryKind } from "../tree/entry-record.ts";
import { hiddenIn, type LocatedEntry } from "../tree/locate.ts";
import { shownEntry, type SeenEntry } from "../tree/shown.ts";
import { modificationTimeOf, readVersion } from "../tree/versions.ts";

/**
 * As `anyEntry` for reading. Only editors get a version other than the current one, unless a running download continues
 * with it. A download through S3 may have to ask again for the places of a version that is below a delete marker, so an
 * account finds that by its two ids.
 */
export function fileToRead(
  ref: EntryRef,
  { versionId, isContinuing }: Pick<GetFileLayoutRequest, "versionId" | "isContinuing">,
): Resource<LocatedEntry> {
  return (tables, principal) => {
    const found = anyEntry("read", ref)(tables, principal);
    if (versionId === 0n) return found;
    if (found.ok) {
      const isCurrent = versionId === BigInt(found.value.entry.versionId);
      return isCurrent || isContinuing === true || mayReadHistory(principal, found.value) ? found : notFound("version");
    }
    if (typeof ref !== "number" || principal.kind !== "account") return found;
    const entry = tables.get(entryTable, [ref]);
    const action = isContinuing === true ? "read" : "readHistory";
    const bucket = entry?.hiddenKey && aliveEntry(action, entry.parentId)(tables, principal);
    return entry !== undefined && bucket?.ok === true ? ok(hiddenIn(bucket.value, { entryId: ref, entry })) : found;
  };
}

/** Versions that are checked before other work gets a turn. */
const sliceVersions = 500;

/** See `GetTreeRequest.version_ids`. Errors: `notFound`. */
export function* requireReadable(
  tables: TableReader,
  versionIds: readonly bigint[],
  { principal }: View,
): Slices<void> {
  for (const [position, versionId] of versionIds.entries()) {
    if (position > 0 && position % sliceVersions === 0) yield;
    const version = readVersion(tables, requestInteger(versionId, "version_ids"));
    if (version === undefined || fileToRead(version.entryId, { versionId })(tables, principal).ok) continue;
    throw new HoldfastError(
      "notFound",
      "A file in this download has changed or is no longer shared. Start the download again.",
    );
  }
}

/** Where a version's bytes are. */
export function getFileLayout(
  tables: TableReader,
  request: Pick<GetFileLayoutRequest, "versionId" | "readsExtents">,
  options: QueryContext & SeenEntry,
): GetFileLayoutResponse {
  const { entryId, entry } = options.found;
  if (entry.kind !== entryKind.file) throw absent("file");
  const wanted = requestInteger(request.versionId, "version_id");
  const versionId = wanted === 0 ? entry.versionId : wanted;
  const version = readVersion(tables, versionId);
  if (version === undefined || version.entryId !== entryId) throw absent("version");
  // A gateway from before packs would send the wrong bytes without noticing.
  if (version.offsetBytes !== undefined && !request.readsExtents)
    throw new HoldfastError(
      "unavailable",
      "This gateway is too old to read the file. The file is safe; upgrade the gateway.",
    );
  // Not by `create`, which takes several times as long. Every download asks for this.
  return {
    $typeName: "holdfast.master.v1.GetFileLayoutResponse",
    entry: shownEntry(tables, options.view, options.found),
    chunks: extentsOf(tables, version).map((extent) => extentLayout(tables, extent, options.rankPlaces)),
    inlineContent: version.inlineContent,
    inlineSha256: version.chunkIds.length === 0 ? version.sha256 : new Uint8Array(),
    index: options.index,
    clusterId: tables.get(clusterTable, [])?.clusterId ?? "",
    modifiedAtMs: BigInt(modificationTimeOf(version)),
    versionId: BigInt(versionId),
  };
}

/** An extent with the nodes to read it from. */
export function extentLayout(
  tables: TableReader,
  { chunkId, chunk, offsetBytes, lengthBytes, sha256, crc32 }: Extent,
  rankPlaces: RankPlaces,
): ChunkLayout {
  return {
    $typeName: "holdfast.master.v1.ChunkLayout",
    chunkId: BigInt(chunkId),
    generation: chunk.generation,
    offsetBytes,
    lengthBytes,
    sha256,
    crc32,
    places: rankPlaces(tables, chunk.confirmedNodeIds).map(({ nodeId, address }) => ({
      $typeName: "holdfast.master.v1.ChunkPlace",
      nodeId,
      address,
    })),
    oldestVersionId: 0n,
    unreadable: unreadableToWire[chunkAvailability(tables, chunkId, chunk)],
  };
}

import { HoldfastError, ok } from "@holdfast/base";
import type { ChunkLayout, GetFileLayoutRequest, GetFileLayoutResponse } from "@holdfast/proto/master/v1/master";
import { chunkAvailability } from "../../cluster/chunks/availability.ts";
import type { QueryContext, RankPlaces, Resource } from "../../kernel/feature.ts";
import { absent } from "../../kernel/refusals.ts";
import { requestInteger } from "../../kernel/request.ts";
import { clusterTable } from "../../kernel/state.ts";
import type { TableReader } from "../../store/tables.ts";
import { aliveEntry, anyEntry, type EntryRef } from "../entries/access.ts";
import { unreadableToWire } from "../entries/entry-message.ts";
import { entryKind } from "../entries/entry-record.ts";
import { hiddenIn, type LocatedEntry } from "../entries/locate.ts";
import { shownEntry, type SeenEntry } from "../entries/shown.ts";
import { entryTable } from "../entries/state.ts";
import { modificationTimeOf, readVersion } from "../entries/versions.ts";
import { extentsOf, type Extent } from "./content.ts";

/**
 * As `anyEntry` for reading. A download through S3 may have to ask again for the places of a version that is below a delete
 * marker, so an account that may read the bucket finds that by its two ids.
 */
export function fileToRead(ref: EntryRef, versionId: bigint): Resource<LocatedEntry> {
  return (tables, principal) => {
    const found = anyEntry("read", ref)(tables, principal);
    if (found.ok || typeof ref !== "number" || versionId === 0n || principal.kind !== "account") return found;
    const entry = tables.get(entryTable, [ref]);
    const bucket = entry?.hiddenKey && aliveEntry("read", entry.parentId)(tables, principal);
    return entry !== undefined && bucket?.ok === true ? ok(hiddenIn(bucket.value, { entryId: ref, entry })) : found;
  };
}

/** Where a version's bytes are. */
export function getFileLayout(
  tables: TableReader,
  request: Pick<GetFileLayoutRequest, "versionId" | "readsExtents">,
  options: QueryContext & SeenEntry,
): GetFileLayoutResponse {
  const { entryId, entry } = options.found;
  if (entry.kind !== entryKind.file) throw absent("The file");
  const wanted = requestInteger(request.versionId, "version_id");
  const versionId = wanted === 0 ? entry.versionId : wanted;
  const version = readVersion(tables, versionId);
  if (version === undefined || version.entryId !== entryId) throw absent("The version");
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

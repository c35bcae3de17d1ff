import { create } from "@bufbuild/protobuf";
import { HoldfastError } from "@holdfast/base";
import {
  ChunkLayoutSchema,
  ChunkPlaceSchema,
  GetFileLayoutResponseSchema,
  type ChunkLayout,
  type GetFileLayoutRequest,
  type GetFileLayoutResponse,
} from "@holdfast/proto/master/v1/master";
import { chunkAvailability } from "../../cluster/chunks/availability.ts";
import type { QueryContext, RankPlaces } from "../../kernel/feature.ts";
import { absent } from "../../kernel/refusals.ts";
import { requestInteger } from "../../kernel/request.ts";
import { clusterTable } from "../../kernel/state.ts";
import type { TableReader } from "../../store/tables.ts";
import { unreadableToWire } from "../entries/entry-message.ts";
import { entryKind } from "../entries/entry-record.ts";
import { shownEntry, type SeenEntry } from "../entries/shown.ts";
import { modificationTimeOf, readVersion } from "../entries/versions.ts";
import { extentsOf, type Extent } from "./content.ts";

/** Where a version's bytes are. */
export function getFileLayout(
  tables: TableReader,
  request: GetFileLayoutRequest,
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
  return create(GetFileLayoutResponseSchema, {
    entry: shownEntry(tables, options.view, options.found),
    chunks: extentsOf(tables, version).map((extent) => extentLayout(tables, extent, options.rankPlaces)),
    inlineContent: version.inlineContent,
    inlineSha256: version.chunkIds.length === 0 ? version.sha256 : new Uint8Array(),
    index: options.index,
    clusterId: tables.get(clusterTable, [])?.clusterId ?? "",
    modifiedAtMs: BigInt(modificationTimeOf(version)),
    versionId: BigInt(versionId),
  });
}

/** An extent with the nodes to read it from. */
export function extentLayout(
  tables: TableReader,
  { chunkId, chunk, ...extent }: Extent,
  rankPlaces: RankPlaces,
): ChunkLayout {
  const places = rankPlaces(tables, chunk.confirmedNodeIds).map((place) => create(ChunkPlaceSchema, place));
  const unreadable = unreadableToWire[chunkAvailability(tables, chunkId, chunk)];
  return create(ChunkLayoutSchema, {
    ...extent,
    chunkId: BigInt(chunkId),
    generation: chunk.generation,
    places,
    unreadable,
  });
}

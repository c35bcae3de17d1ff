import { HoldfastError, ok, phrase, safeInteger, type Principal } from "@holdfast/base";
import type { ChunkLayout, GetFileLayoutRequest, GetFileLayoutResponse } from "@holdfast/proto/master/v1/content";
import type { Entry } from "@holdfast/proto/model/v1/model";
import { extentIn, type Extent } from "../../changes/content/version-content.ts";
import { chunkAvailability } from "../../cluster/chunks/availability.ts";
import { standingsIn } from "../../cluster/nodes/standing.ts";
import { auditSettingsTable } from "../../kernel/audit.ts";
import type { QueryContext, RankPlaces, Resource, Slices } from "../../kernel/feature.ts";
import { absent, notFound } from "../../kernel/refusals.ts";
import { mapInSlices } from "../../kernel/sequences.ts";
import { clusterTable } from "../../kernel/state.ts";
import type { TableReader } from "../../store/tables.ts";
import { aliveEntry, anyEntry, mayReadHistory, type EntryRef, type View } from "../../tree/access/access.ts";
import { entryTable } from "../../tree/entries/entries.ts";
import { entryKind, type VersionRecord } from "../../tree/entries/entry-record.ts";
import { unreadableToWire } from "../../tree/listings/entry-message.ts";
import { shownEntry, type SeenEntry } from "../../tree/listings/shown.ts";
import { changerOfVersion } from "../../tree/past/past.ts";
import { isUnprotected } from "../../tree/places/app-data.ts";
import { hiddenIn, type LocatedEntry } from "../../tree/places/locate.ts";
import { modificationTimeOf, readVersion } from "../../tree/versions/versions.ts";

/**
 * Resolves a file for downloading. Only editors may read an older version, unless the request continues a download that
 * started with that version. An account can also request a file that a delete marker hides, by giving its entry id and
 * version id. This is needed because an S3 download may have to ask for the file's layout again.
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
    const canReachHidden = typeof ref === "number" && principal.kind === "account";
    const entry = canReachHidden ? tables.get(entryTable, [ref]) : undefined;
    if (!canReachHidden || entry?.hiddenKey === undefined) return found;
    const bucket = aliveEntry(isContinuing === true ? "read" : "readHistory", entry.parentId)(tables, principal);
    return bucket.ok ? ok(hiddenIn(bucket.value, { entryId: ref, entry })) : found;
  };
}

/** Checks that the principal may still read these versions. See `GetTreeRequest.version_ids`. Errors: `notFound`. */
export function* requireReadable(
  tables: TableReader,
  versionIds: readonly bigint[],
  { principal }: Pick<View, "principal">,
): Slices<void> {
  for (const versionId of versionIds) {
    yield;
    const version = readVersion(tables, safeInteger(versionId, "version_ids"));
    if (version === undefined || fileToRead(version.entryId, { versionId })(tables, principal).ok) continue;
    throw new HoldfastError(
      "notFound",
      phrase("A file in this download has changed or is no longer shared. Start the download again."),
    );
  }
}

/** Returns the chunks of a version and the nodes that store them. */
export function* getFileLayout(
  tables: TableReader,
  request: Pick<GetFileLayoutRequest, "versionId">,
  options: QueryContext & SeenEntry,
): Slices<GetFileLayoutResponse> {
  const { entryId, entry } = options.found;
  if (entry.kind !== entryKind.file) throw absent("file");
  const wanted = safeInteger(request.versionId, "version_id");
  const versionId = wanted === 0 ? entry.versionId : wanted;
  const version = readVersion(tables, versionId);
  if (version === undefined || version.entryId !== entryId) throw absent("version");
  const shown = shownEntry(tables, options.view, options.found);
  const reader = { principal: options.view.principal, found: options.found };
  return yield* layoutOf(tables, { shown, versionId, version, reader }, options);
}

/** A version that is being read. `shown` is the message of its file. Without a `reader`, every read is audited. */
interface ReadVersion {
  readonly shown: Entry;
  readonly versionId: number;
  readonly version: VersionRecord;
  readonly reader?: { readonly principal: Principal; readonly found: LocatedEntry };
}

/** Returns the layout of a version that the principal may read. */
export function* layoutOf(
  tables: TableReader,
  read: ReadVersion,
  options: QueryContext,
): Slices<GetFileLayoutResponse> {
  const { shown, versionId, version } = read;
  // This code runs for every download, so it builds the message as an object literal, which is several times faster
  // than calling `create`.
  return {
    $typeName: "holdfast.master.v1.GetFileLayoutResponse",
    entry: shown,
    chunks: yield* mapInSlices(version.chunkIds, (chunkId) =>
      extentLayout(tables, extentIn(tables, version, chunkId), options.rankPlaces),
    ),
    inlineContent: version.inlineContent,
    inlineSha256: version.chunkIds.length === 0 ? version.sha256 : new Uint8Array(),
    index: options.index,
    clusterId: tables.get(clusterTable, [])?.clusterId ?? "",
    modifiedAtMs: BigInt(modificationTimeOf(version)),
    versionId: BigInt(versionId),
    isAudited: isReadAudited(tables, read) || undefined,
  };
}

/**
 * In application data, only an app's reads of its own versions are skipped, and only if the file has not been moved there.
 * A thief could otherwise mark a folder, or move documents into a marked one, and read them unseen.
 */
function isReadAudited(tables: TableReader, { version, reader }: ReadVersion): boolean {
  const settings = tables.get(auditSettingsTable, []);
  if (settings?.isOn !== true) return false;
  if (settings.includesAppData || reader?.principal.kind !== "account") return true;
  const { deviceId } = reader.principal;
  return !deviceId || deviceId !== changerOfVersion(version, 0).deviceId || !isUnprotected(tables, reader.found);
}

/** Returns the message for an extent, with the nodes to read it from. */
export function extentLayout(
  tables: TableReader,
  { chunkId, chunk, offsetBytes, lengthBytes, digest, crc32 }: Extent,
  rankPlaces: RankPlaces,
): ChunkLayout {
  const availability = chunkAvailability(tables, chunkId, chunk);
  const isStriped = chunk.stripeId !== undefined || undefined;
  // Decoding a chunk is faster than waiting for an offline node.
  const skipsOffline = isStriped === true && availability === "readable";
  const nodeIds = skipsOffline ? chunk.confirmedNodeIds.filter(standingsIn(tables).counts) : chunk.confirmedNodeIds;
  return {
    $typeName: "holdfast.master.v1.ChunkLayout",
    chunkId: BigInt(chunkId),
    generation: chunk.generation,
    offsetBytes,
    lengthBytes,
    sha256: digest,
    crc32,
    places: rankPlaces(tables, nodeIds).map(({ nodeId, address }) => ({
      $typeName: "holdfast.master.v1.ChunkPlace",
      nodeId,
      address,
    })),
    oldestVersionId: 0n,
    unreadable: unreadableToWire[availability],
    isStriped,
  };
}

/**
 * Small files can be staged. The content of a staged file is first stored in the log, and the leader later moves it to
 * a pack (ADR 62).
 */
import { inlineContentBytesMax, must, ok, phrase, stagedContentBytesMax } from "@holdfast/base";
import { decideChunksWritten, decideReleaseChunks } from "../../cluster/chunks/decide.ts";
import type { CommandOf, WrittenChunk } from "../../kernel/commands.ts";
import type { DecideContext, DecideResult } from "../../kernel/decision.ts";
import { invalid, refuseVerbatim, type Refused } from "../../kernel/refusals.ts";
import { clusterTable } from "../../kernel/state.ts";
import { orderedCount, orderedHas, orderedPage, orderedRank } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { idAtEnd, idKey } from "../../store/time-key.ts";
import { readVersion } from "../../tree/versions/versions.ts";
import { stagedSet } from "./content-tables.ts";
import type { VersionContent } from "./version-content.ts";

/** Uploads are staged only while fewer than this many versions are waiting to be packed. */
export const stagedUploadsMax = 256;

/**
 * The absolute limit on the number of staged versions. It is higher than `stagedUploadsMax` because copying a staged
 * file always creates another staged version, whereas an upload can write a chunk instead.
 */
const stagedVersionsMax = 1024;
const packFilesMax = 128;
const packBytesMax = 1024 * 1024;

/** A staged version with its bytes. */
export interface StagedFile {
  readonly versionId: number;
  readonly content: Uint8Array;
}

/** Returns whether content is stored on the masters only temporarily, until the leader moves it to the nodes. */
export function isStaged({ inlineContent }: Pick<VersionContent, "inlineContent">): boolean {
  return inlineContent.length > inlineContentBytesMax;
}

/**
 * Returns a refusal if an upload cannot be staged. After a `precondition` refusal, the gateway writes a chunk instead.
 */
export function checkStagedUpload(
  tables: TableReader,
  { inlineContent, sha256 }: CommandOf<"commitFile">,
  { mayStage = false }: Pick<DecideContext, "mayStage">,
): Refused | undefined {
  const bytesMax = Math.min(stagedContentBytesMax, tables.get(clusterTable, [])?.chunkSizeBytes ?? 0);
  if (inlineContent.length > bytesMax || sha256.length === 0)
    return invalid(
      `At most ${inlineContentBytesMax} bytes can be stored without chunks, or ${bytesMax} with a SHA-256`,
    );
  if (mayStage && orderedCount(tables, stagedSet) < stagedUploadsMax) return undefined;
  return refuseVerbatim(
    "precondition",
    "The masters are not accepting file content at the moment. Write a chunk instead.",
    "StagingRefused",
  );
}

/** Returns a refusal if a new version with this content would exceed the limit of staged versions. */
export function checkStagingRoom(tables: TableReader, content: VersionContent): Refused | undefined {
  if (!isStaged(content) || orderedCount(tables, stagedSet) < stagedVersionsMax) return undefined;
  return refuseVerbatim(
    "tooBusy",
    phrase("Too many new files are waiting to be written to the storage nodes. Try again in a moment."),
  );
}

/** Returns the number of staged versions with an id of at most `throughVersionId`. */
export function countStaged(tables: TableReader, throughVersionId: number): number {
  return orderedRank(tables, stagedSet, idKey(throughVersionId + 1));
}

/** Returns the oldest staged versions, as many as fit into one pack. */
export function planStagedPack(tables: TableReader): readonly StagedFile[] {
  const files: StagedFile[] = [];
  const keys = orderedPage(tables, stagedSet, { offset: 0, limit: packFilesMax });
  let leftBytes = Math.min(packBytesMax, tables.get(clusterTable, [])?.chunkSizeBytes ?? 0);
  for (const versionId of keys.map(idAtEnd)) {
    const content = must(readVersion(tables, versionId), "a staged version exists").inlineContent;
    leftBytes -= content.length;
    if (leftBytes < 0) break;
    files.push({ versionId, content });
  }
  return files;
}

/**
 * Points staged versions to the pack that was written from `files`. Versions that were deleted in the meantime are
 * skipped. It fails with the same errors as `decideChunksWritten`.
 */
export function decideStagedPacked(
  tables: TableReader,
  { files, pack }: { readonly files: readonly StagedFile[]; readonly pack: WrittenChunk },
  context: DecideContext,
): DecideResult {
  const { chunkId } = pack;
  const extents: { readonly versionId: number; readonly offsetBytes: number }[] = [];
  let offsetBytes = 0;
  for (const { versionId, content } of files) {
    if (orderedHas(tables, stagedSet, idKey(versionId))) extents.push({ versionId, offsetBytes });
    offsetBytes += content.length;
  }
  if (extents.length === 0) return decideReleaseChunks(tables, { kind: "releaseChunks", chunkIds: [chunkId] }, context);
  const placed = decideChunksWritten(tables, [pack], context);
  if (!placed.ok) return placed;
  return ok({ events: [...placed.value, { kind: "extentsMoved", chunkId, extents, compactionId: 0 }], outcome: {} });
}

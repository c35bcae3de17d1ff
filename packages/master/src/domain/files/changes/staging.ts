import { inlineContentBytesMax, must, ok, refused, stagedContentBytesMax } from "@holdfast/base";
import { decideChunksWritten, decideReleaseChunks } from "../../cluster/chunks/decide.ts";
import type { CommandOf, WrittenChunk } from "../../kernel/commands.ts";
import type { DecideContext, DecideResult } from "../../kernel/decision.ts";
import { invalid, type Refused } from "../../kernel/refusals.ts";
import { clusterTable } from "../../kernel/state.ts";
import { orderedCount, orderedHas, orderedPage, orderedRank } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { idAtEnd, idKey } from "../../store/time-key.ts";
import { readVersion } from "../tree/versions.ts";
import { stagedSet } from "./content-tables.ts";
import type { VersionContent } from "./version-content.ts";

/** Uploads are staged while fewer versions wait. */
export const stagedUploadsMax = 256;
/** Copies of staged versions are staged too, and have no other way. */
const stagedVersionsMax = 1024;
const packFilesMax = 128;
const packBytesMax = 1024 * 1024;

/** A staged version with its bytes. */
export interface StagedFile {
  readonly versionId: number;
  readonly content: Uint8Array;
}

/** Whether content is in the masters only until the leader has moved it to the nodes (ADR 62). */
export function isStaged({ inlineContent }: Pick<VersionContent, "inlineContent">): boolean {
  return inlineContent.length > inlineContentBytesMax;
}

/** Why an upload can't be staged; undefined if it can. After `precondition` the gateway writes a chunk instead. */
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
  return refused({
    kind: "precondition",
    reason: "StagingRefused",
    message: "The masters take no file contents now. Write a chunk instead.",
  });
}

/** The refusal if a new version with this content would make the backlog too large; otherwise undefined. */
export function checkStagingRoom(tables: TableReader, content: VersionContent): Refused | undefined {
  if (!isStaged(content) || orderedCount(tables, stagedSet) < stagedVersionsMax) return undefined;
  return refused({ kind: "tooBusy", message: "Too many new files wait for the nodes. Try again in a moment." });
}

/** The number of staged versions up to this id. */
export function countStaged(tables: TableReader, throughVersionId: number): number {
  return orderedRank(tables, stagedSet, idKey(throughVersionId + 1));
}

/** The oldest staged versions, as many as make one pack. */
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
 * Points versions to the pack that was written of `files`, but for those that were deleted meanwhile. Errors: those of
 * `decideChunksWritten`.
 */
export function decideStagedPacked(
  tables: TableReader,
  { files, pack }: { readonly files: readonly StagedFile[]; readonly pack: WrittenChunk },
  context: DecideContext,
): DecideResult {
  const { chunkId } = pack;
  const extents = [];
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

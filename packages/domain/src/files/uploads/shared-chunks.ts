import { must, ok, type Result } from "@holdfast/base";
import { checksumOf } from "../../changes/content/checksums.ts";
import { isLost } from "../../changes/content/lost-content.ts";
import { isStaged } from "../../changes/content/staging.ts";
import { wholeChunk } from "../../changes/content/version-content.ts";
import type { CommandOf } from "../../kernel/commands.ts";
import type { Refusal } from "../../kernel/decision.ts";
import type { EventOf } from "../../kernel/events.ts";
import { invalid, refuse } from "../../kernel/refusals.ts";
import type { TableReader } from "../../store/tables.ts";
import type { LocatedEntry } from "../../tree/places/locate.ts";
import { readVersion } from "../../tree/versions/versions.ts";
import { totalBytes } from "./pieces.ts";

type SharingPart = Pick<CommandOf<"storeUploadPart">, "shared" | "chunks" | "lengthBytes">;

/** The fields of `uploadPartStored` that name a part's chunks. */
type PartChunks = Pick<EventOf<"uploadPartStored">, "chunkIds" | "crc32" | "isShared">;

/**
 * Lets a part share the chunks of an existing version. Three kinds of content cannot be shared: packed files,
 * because compaction moves them; chunks that another part already holds; and staged files, which have no chunk yet.
 * `source` is undefined if the writer may not read the file. `freedIds` are the chunks of the parts that are replaced.
 */
export function shareChunks(
  tables: TableReader,
  { shared, chunks, lengthBytes }: SharingPart,
  { source, freedIds }: { readonly source: LocatedEntry | undefined; readonly freedIds?: ReadonlySet<number> },
): Result<PartChunks, Refusal> {
  const cannotShare = refuse(
    "precondition",
    "These chunks can't be shared. Send their bytes instead.",
    "ChunksNotShareable",
  );
  const { versionId, first, count } = must(shared, "the part shares chunks");
  const version = readVersion(tables, versionId);
  if (version === undefined || version.entryId !== source?.entryId) return cannotShare;
  if (version.offsetBytes !== undefined || isStaged(version)) return cannotShare;
  const chunkIds = version.chunkIds.slice(first, first + count);
  const extents = chunkIds.map((chunkId) => wholeChunk(tables, chunkId));
  if (chunks.length > 0 || chunkIds.length === 0 || totalBytes(extents) !== lengthBytes)
    return invalid("The length of a part must equal the length of the chunks that it shares");
  const isTaken = extents.some(({ chunkId, chunk }) => chunk.holderUploadId !== "" && freedIds?.has(chunkId) !== true);
  if (isTaken || isLost(tables, chunkIds)) return cannotShare;
  return ok({ chunkIds, crc32: checksumOf(extents), isShared: true });
}

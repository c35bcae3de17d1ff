import { equalBytes, ok, type Result } from "@holdfast/base";
import { decideChunksWritten } from "../../cluster/chunks/decide.ts";
import { chunkTable, isHeld } from "../../cluster/chunks/tables.ts";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideContext, Refusal } from "../../kernel/decision.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import { invalid } from "../../kernel/refusals.ts";
import type { TableReader } from "../../store/tables.ts";

/**
 * Checks a file that is a part of a pack. The first file of the pack that is accepted places the chunk. Errors: those of
 * `decideChunksWritten`, also when the pack has become garbage since.
 */
export function decidePacked(
  tables: TableReader,
  { chunks, extent, sizeBytes, sha256 }: CommandOf<"commitFile">,
  context: DecideContext,
): Result<readonly DomainEvent[], Refusal> {
  const [pack] = chunks;
  if (pack === undefined || extent === undefined || chunks.length > 1 || sha256.length === 0)
    return invalid("A file in a pack has one chunk and a SHA-256");
  if (sizeBytes === 0 || extent.offsetBytes + sizeBytes > pack.lengthBytes)
    return invalid("The file is not within its pack");
  const row = tables.get(chunkTable, [pack.chunkId]);
  if (row?.packedBytes !== undefined && isHeld(row) && equalBytes(row.sha256, pack.sha256)) return ok([]);
  return decideChunksWritten(tables, chunks, context);
}

/** Checks that the content which a command describes is consistent: its size, checksums and chunks. */
import { checkModifiedAt } from "@holdfast/base";
import type { CommandOf, WrittenChunk } from "../../kernel/commands.ts";
import type { DecideContext, Refusal } from "../../kernel/decision.ts";
import { invalid, notInitialised } from "../../kernel/refusals.ts";
import { clusterTable } from "../../kernel/state.ts";
import type { TableReader } from "../../store/tables.ts";
import { checkStagedUpload, isStaged } from "./staging.ts";

/** Chunks that one command may bring; larger files are uploaded in parts. */
export const commandChunksMax = 4096;

/** The refusal if the fields of a whole file contradict each other; otherwise undefined. */
export function checkContent(
  tables: TableReader,
  command: CommandOf<"commitFile">,
  context: DecideContext,
): { readonly ok: false; readonly error: Refusal } | undefined {
  if (command.sha256.length !== 0 && command.sha256.length !== 32) return invalid("A SHA-256 has 32 bytes");
  const timeError = checkModifiedAt(command.modifiedAtMs);
  if (timeError !== undefined) return invalid(timeError);
  if (command.chunks.length === 0) {
    if (command.inlineContent.length !== command.sizeBytes) return invalid("The size is not that of the content");
    return isStaged(command) ? checkStagedUpload(tables, command, context) : undefined;
  }
  if (command.inlineContent.length > 0) return invalid("A file has chunks or inline content, not both");
  if (command.extent !== undefined) return undefined;
  return checkFileChunks(tables, { chunks: command.chunks, lengthBytes: command.sizeBytes });
}

/** What is wrong with chunks that should make up `lengthBytes`: all full but the last, none twice. */
export function checkFileChunks(
  tables: TableReader,
  written: { readonly chunks: readonly WrittenChunk[]; readonly lengthBytes: number },
): { readonly ok: false; readonly error: Refusal } | undefined {
  const { chunks, lengthBytes } = written;
  const cluster = tables.get(clusterTable, []);
  if (cluster === undefined) return notInitialised();
  if (chunks.length === 0) return invalid("There are no chunks");
  if (chunks.length > commandChunksMax)
    return invalid(`At most ${commandChunksMax} chunks can be stored at once; upload in parts`);
  if (new Set(chunks.map((chunk) => chunk.chunkId)).size !== chunks.length) return invalid("A chunk is named twice");
  let sum = 0;
  for (const [position, chunk] of chunks.entries()) {
    const isLast = position === chunks.length - 1;
    if (chunk.sha256.length !== 32) return invalid("A chunk's SHA-256 has 32 bytes");
    if (chunk.lengthBytes < 1 || chunk.lengthBytes > cluster.chunkSizeBytes)
      return invalid("A chunk's length is out of range");
    if (!isLast && chunk.lengthBytes !== cluster.chunkSizeBytes)
      return invalid("Every chunk but the last must be full");
    sum += chunk.lengthBytes;
  }
  return sum === lengthBytes ? undefined : invalid("The chunks' lengths do not add up to the size");
}

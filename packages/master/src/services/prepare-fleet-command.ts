import { copySetChunkTable, copySetsOfNode } from "@holdfast/domain/cluster";
import type { DomainCommand } from "@holdfast/domain/kernel";
import { readerOf } from "@holdfast/domain/store";
import { DrillKind } from "@holdfast/proto/fleet/v1/fleet";
import type { KeyValueStore } from "@holdfast/runtime";
import { tableRange } from "../indexes/table-range.ts";

/** These constants limit the search for a suitable chunk. */
const setsMax = 32;
const chunksPerSetMax = 4;

/**
 * Adds candidate chunks to a command that starts a corruption drill, and returns other commands unchanged. The search
 * happens here because `decide` cannot scan tables. `decide` still checks each candidate, because the tables may change
 * in between.
 */
export async function prepareFleetCommand(store: KeyValueStore, command: DomainCommand): Promise<DomainCommand> {
  if (command.kind !== "fleet" || command.request.case !== "startDrill") return command;
  if (command.request.value.kind !== DrillKind.CORRUPT) return command;
  const sets = copySetsOfNode(readerOf(store), command.request.value.nodeId)
    .filter((set) => set.heldCount > 0 && (set.nodeIds.length > 1 || set.stripe?.isFileData === true))
    .toSorted((left, right) => right.nodeIds.length - left.nodeIds.length)
    .slice(0, setsMax);
  const candidateChunkIds: number[] = [];
  for (const { key } of sets) {
    const range = { prefix: [key] as [string], limit: chunksPerSetMax };
    for await (const [[, , chunkId]] of tableRange(store, copySetChunkTable, range)) candidateChunkIds.push(chunkId);
  }
  return { ...command, candidateChunkIds };
}

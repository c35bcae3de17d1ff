import type { TableReader } from "../../store/tables.ts";
import { explainRemoval } from "./replacements.ts";
import { listAllNodes, nodeIntent } from "./tables.ts";

/** Returns a map from the uuid of each removed node to the message with which that node is refused. */
export function readRefusedNodes(tables: TableReader): ReadonlyMap<string, string> {
  const removed = listAllNodes(tables).filter(({ intent }) => intent === nodeIntent.removed);
  return new Map(removed.map((row) => [row.nodeUuid, explainRemoval(tables, row)]));
}

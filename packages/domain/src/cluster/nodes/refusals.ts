import { ok, reasonLengthMax, type Result } from "@holdfast/base";
import type { Refusal } from "../../kernel/decision.ts";
import { refuse } from "../../kernel/refusals.ts";
import type { TableReader } from "../../store/tables.ts";
import { nodeIntent, nodeName, nodeTable, type NodeRow } from "./tables.ts";

/** Returns a node of the cluster. Errors: `notFound`, `precondition` (removed). */
export function findNode(tables: TableReader, nodeId: number): Result<NodeRow, Refusal> {
  const row = tables.get(nodeTable, [nodeId]);
  if (row === undefined) return refuse("notFound", `There is no node ${nodeId}.`);
  if (row.intent === nodeIntent.removed)
    return refuse("precondition", `${row.name} was removed from the cluster permanently.`);
  return ok(row);
}

/** Returns the names of nodes as a comma-separated list, for use in messages. */
export function namesOf(tables: TableReader, nodeIds: readonly number[]): string {
  return nodeIds.map((nodeId) => nodeName(tables, nodeId)).join(", ");
}

/** Formats a number of chunks, such as "1 chunk" or "12 chunks". */
export function chunksText(count: number): string {
  return count === 1 ? "1 chunk" : `${groupDigits(count)} chunks`;
}

/** Formats a number of replicas, such as "1 replica" or "3 replicas". */
export function replicasText(count: number): string {
  return count === 1 ? "1 replica" : `${groupDigits(count)} replicas`;
}

/** Separates thousands with narrow spaces, as the web app does. */
function groupDigits(count: number): string {
  return String(count).replaceAll(/\B(?=(\d{3})+$)/g, "\u202f");
}

/** Returns an error message if text that an administrator entered is invalid, or undefined if it is valid. */
export function flawOfText(text: string, what: string): string | undefined {
  if (text.length > reasonLengthMax) return `${what} can have at most ${reasonLengthMax} characters.`;
  // eslint-disable-next-line no-control-regex -- control characters are what is looked for
  return /[\u0000-\u001f\u007f]/.test(text) ? `${what} must not contain line breaks or control characters.` : undefined;
}

/** The names that the client invents. */
import { nameBytesMax, utf8Length } from "@holdfast/base";
import type { TreeNode } from "./nodes.ts";

/** The folder inside a synced folder that holds the client's state, unfinished downloads and trash. */
export const stateFolderName = ".holdfast";

/** Returns a name such as "report (conflicted copy, laptop 2027-01-05).txt". `attempt` counts from 1. */
export function conflictName(node: Pick<TreeNode, "name" | "kind">, label: string, attempt: number): string {
  return withRemark(node, `conflicted copy, ${label}${attempt > 1 ? ` ${attempt}` : ""}`);
}

/** Whether a name comes from `conflictName`, on any computer. */
export function isConflictName(name: string): boolean {
  return name.includes(" (conflicted copy, ");
}

/** Returns the temporary name of a node that makes room for another one, as in a swap. */
export function parkedName(node: Pick<TreeNode, "name" | "kind">, attempt: number): string {
  return withRemark(node, `being moved ${attempt}`);
}

/** Whether a name comes from `parkedName`, on any computer. */
export function isParkedName(name: string): boolean {
  return / \(being moved \d+\)/.test(name);
}

/** Inserts a remark before the extension, and shortens the rest of the name if necessary. */
function withRemark({ name, kind }: Pick<TreeNode, "name" | "kind">, remark: string): string {
  const extension = kind === "file" ? (/(?<=.)\.[^.]{1,16}$/.exec(name)?.[0] ?? "") : "";
  const ending = ` (${remark})${extension}`;
  const characters = Array.from(name.slice(0, name.length - extension.length));
  while (characters.length > 0 && utf8Length(characters.join("") + ending) > nameBytesMax) characters.pop();
  return characters.join("") + ending;
}

import { readFile } from "node:fs/promises";
import { HoldfastError, ignoringCodes, parseObject } from "@holdfast/base";
import { spareCopies } from "@holdfast/runtime/node";

/** Changes to this machine's chunkservers since the first start; names are sorted. */
export interface LocalNodesContent {
  /** Nodes that were added later. */
  readonly added: readonly string[];
  /** Nodes that were stopped on purpose; they are not started automatically. */
  readonly stopped: readonly string[];
}

/** `<data>/local-nodes.json` (docs/reference/formats/data-directory.md). */
export interface LocalNodesFile {
  readonly content: LocalNodesContent;
  /** Durably replaces the content. */
  write(content: LocalNodesContent): Promise<void>;
}

/**
 * Reads the file, and treats a missing file as empty. Errors: precondition (damaged, or written by a newer version).
 */
export async function openLocalNodesFile(file: string): Promise<LocalNodesFile> {
  const text = await readFile(file, "utf8").catch(ignoringCodes("ENOENT"));
  const content = text === undefined ? { added: [], stopped: [] } : contentFrom(text);
  if (content === undefined) {
    throw new HoldfastError(
      "precondition",
      `${file} is damaged or was written by another version of Holdfast. Nothing was changed. Delete it to start with the number of nodes that --chunkservers specifies.`,
    );
  }
  return {
    content,
    write: (changed) => spareCopies.write(file, `${JSON.stringify({ format: 1, ...changed }, undefined, 2)}\n`),
  };
}

function contentFrom(text: string): LocalNodesContent | undefined {
  const { format, added, stopped } = parseObject(text) ?? {};
  return format === 1 && areNames(added) && areNames(stopped) ? { added, stopped } : undefined;
}

function areNames(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((name) => typeof name === "string" && /^node-[0-9]{1,6}$/.test(name));
}

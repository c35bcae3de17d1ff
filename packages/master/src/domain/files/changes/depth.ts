/**
 * The limit on nested folders. The depth of an entry is the number of folders above it, so a root folder has depth 0.
 * Every change updates the folders above it, and this limit bounds that work.
 */
import type { AccessTarget } from "@holdfast/base";
import { invalid, refuse, type Refused } from "../../kernel/refusals.ts";
import type { TableReader } from "../../store/tables.ts";
import { entryKind } from "../tree/entries.ts";
import { heightOf } from "../tree/heights.ts";
import type { LocatedEntry } from "../tree/locate.ts";
import { folderSumsTable } from "../tree/usage.ts";

/** The greatest depth at which a folder can be created or placed. A folder at this depth can hold files. */
export const folderDepthMax = 255;

/**
 * The greatest depth that a folder can get when an administrator removes its owner, which puts everything one level
 * deeper. Without this reserve, people could prevent the removal of their accounts by using the whole limit.
 */
export const inheritedDepthMax = folderDepthMax + 8;

type Target = Pick<AccessTarget, "ancestorIds">;
type Subtree = Pick<LocatedEntry, "entryId" | "entry" | "ancestorIds">;

/**
 * Returns a refusal unless `levelCount` nested folders can be created in `target`. A file needs 0 levels, and is refused
 * only in a folder that an earlier release placed too deep.
 */
export function checkDepth(target: Target, levelCount: number): Refused | undefined {
  const depthMax = levelCount === 0 ? inheritedDepthMax : folderDepthMax;
  if (target.ancestorIds.length + levelCount <= depthMax) return undefined;
  return invalid(`Folders can be nested at most ${folderDepthMax} levels deep. Choose a folder that is higher up`);
}

/**
 * Returns a refusal unless an entry and everything in it can be moved or restored into `target`. It reads a few rows,
 * however large the entry is. A move that makes nothing deeper is always allowed, so that a tree which is too deep can be
 * taken apart.
 */
export function checkSubtreeFits(tables: TableReader, subtree: Subtree, target: Target): Refused | undefined {
  // An entry that was put into the trash has no ancestors. It may always return to a root folder.
  if (target.ancestorIds.length < Math.max(1, subtree.ancestorIds.length)) return undefined;
  const levelCount = levelsOf(tables, subtree, folderDepthMax - target.ancestorIds.length);
  return levelCount === undefined ? notMeasuredYet : checkDepth(target, levelCount);
}

/**
 * Returns a refusal if the root folder of a removed account or team folder would exceed `inheritedDepthMax` as a folder of
 * its heir. A tree that an earlier release made deeper than that does not prevent the removal.
 */
export function checkInheritedDepth(tables: TableReader, root: Subtree): Refused | undefined {
  const levelCount = levelsOf(tables, root, inheritedDepthMax);
  if (levelCount === undefined) return notMeasuredYet;
  if (levelCount !== inheritedDepthMax + 1) return undefined;
  return refuse(
    "precondition",
    `Some of these folders are nested ${inheritedDepthMax} levels deep, and handing them over would add a level. Ask their owner to move them higher up first.`,
  );
}

/** The folder levels of a subtree, or an upper bound if that is at most `enough`. Undefined if they are not known yet. */
function levelsOf(tables: TableReader, { entryId, entry }: Subtree, enough: number): number | undefined {
  if (entry.kind !== entryKind.folder) return 0;
  const folderCount = 1 + (tables.get(folderSumsTable, [entryId])?.folderCount ?? 0);
  return folderCount <= Math.max(1, enough) ? folderCount : heightOf(tables, entryId);
}

const notMeasuredYet = refuse(
  "precondition",
  "A folder with this many subfolders can't be moved deeper until every machine has been upgraded and the cluster has measured its folders. Try again later.",
);
